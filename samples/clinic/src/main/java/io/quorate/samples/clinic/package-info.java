/** An ordinary Spring Boot application. Only {@code Bookings} refers to Quorate. */
@NullMarked
package io.quorate.samples.clinic;

import org.jspecify.annotations.NullMarked;
