package io.synod.bench.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class RestingOrdersTest {
  @Test
  void shouldFitTheLargestCountIntoTheDefaultExchange() {
    final FlowDriver driver = new FlowDriver(RestingOrders.fill(RestingOrders.MAX_COUNT));

    driver.run(Integer.MAX_VALUE);

    assertEquals(0, driver.rejected);
    assertEquals(RestingOrders.MAX_COUNT, driver.openOrders());
  }
}
