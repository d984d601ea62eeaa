module reports {
    requires io.quorate.backend.embedded;
}
