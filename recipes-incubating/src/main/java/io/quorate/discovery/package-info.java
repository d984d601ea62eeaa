/**
 * Service discovery: which instances of a service run at the moment, and to which of them a call goes.
 *
 * <p>An instance {@linkplain io.quorate.discovery.ServiceRegistration registers} its address and stays listed for as
 * long as its session lives. A caller {@linkplain io.quorate.discovery.ServiceBalancer watches} the service and gets a
 * {@link io.quorate.discovery.ServiceBalancer}, which divides the calls among the instances without asking the backend.
 *
 * <h2>Implementation</h2>
 *
 * <p>An instance is a member of a group whose data says how to reach it. A balancer follows that group, and chooses
 * among its members without asking the backend.
 */
@Incubating
@NullMarked
package io.quorate.discovery;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
