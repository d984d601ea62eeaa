package io.quorate.spring.internal.transactions;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** The entities of the tests of JPA. */
final class JpaRows {

    /** Leaves two wallets, each with a line and a bonus, and two ledgers. */
    static final String RESET = """
            delete from wallet_tags; delete from ledger_tags; delete from line; delete from bonus;
            delete from wallet; delete from ledger;
            insert into wallet (id, amount, updates, floor) values (1, 0, 0, 0), (2, 0, 0, 0);
            insert into ledger (id, amount, updates, version) values (1, 0, 0, 0), (2, 0, 0, 0);
            insert into line (id, amount, updates, wallet_id) values (1, 0, 0, 1), (2, 0, 0, 2);
            insert into bonus (wallet_id, amount, updates) values (1, 0, 0), (2, 0, 0);
            select setval('wallet_id_seq', 2), setval('ledger_id_seq', 2), setval('line_id_seq', 2)""";

    private JpaRows() {}

    @MappedSuperclass
    abstract static class Row {
        int amount;

        /** A flush changes this column, as it changes the time of an audited entity. */
        int updates;

        @PreUpdate
        void audit() {
            updates++;
        }
    }

    @MappedSuperclass
    abstract static class Tagged extends Row {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        int id;

        /** Hibernate writes this list as a whole, so a stale one loses elements. */
        @ElementCollection
        List<String> tags = new ArrayList<>();
    }

    @Entity(name = "ledger")
    static class Ledger extends Tagged {
        @Version
        int version;
    }

    @Entity(name = "wallet")
    static class Wallet extends Tagged {
        /** One column with a mutable value. */
        @JdbcTypeCode(SqlTypes.ARRAY)
        Set<Integer> seats = new HashSet<>();

        @Embedded
        Limits limits = new Limits();

        @OneToMany(mappedBy = "wallet", cascade = CascadeType.ALL, orphanRemoval = true)
        @OrderBy
        List<Line> lines = new ArrayList<>();

        @OneToOne(mappedBy = "wallet", cascade = CascadeType.ALL)
        @Nullable
        Bonus bonus;

        /** Returns a new wallet with a child that shares its generated key. */
        static Wallet withBonus() {
            Wallet wallet = new Wallet();
            wallet.bonus = new Bonus();
            wallet.bonus.wallet = wallet;
            return wallet;
        }
    }

    @Embeddable
    static class Limits {
        int floor;
    }

    @Entity(name = "line")
    static class Line extends Row {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        int id;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Wallet wallet;
    }

    @Entity(name = "bonus")
    static class Bonus extends Row {
        @Id
        int id;

        @MapsId
        @OneToOne(fetch = FetchType.LAZY)
        @Nullable
        Wallet wallet;
    }
}
