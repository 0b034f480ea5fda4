package io.synod.examples.exchange.engine;

import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Up to 2 GiB of heap that grow by one page at a time, and are released in constant time. Released
 * pages go to a list that all accounts share, so later days reuse the pages of the busiest one. The
 * page table has two levels, because a single array would take ever longer to copy.
 */
final class PagedMemory {
  static final int PAGE_LENGTH = 4096;

  private static final int PAGES_PER_TABLE = 128;

  static final class Page extends IntrusiveList.Node<Page> {
    private final byte[] bytes = new byte[PAGE_LENGTH];
  }

  private final IntrusiveList<Page> freePages;
  private final IntrusiveList<Page> pages = new IntrusiveList<>();
  private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
  private byte[][][] tables = new byte[1][][];

  PagedMemory(final IntrusiveList<Page> freePages) {
    this.freePages = freePages;
  }

  /** Returns the number of bytes from a position to the end of its page. */
  static int restOfPage(final int position) {
    return PAGE_LENGTH - position % PAGE_LENGTH;
  }

  /**
   * Returns the bytes from a position to the end of its page. The view is valid until the next
   * call. A position just after the last page adds a page, whose content is arbitrary.
   */
  UnsafeBuffer at(final int position) {
    final int page = position / PAGE_LENGTH;
    if (page == pages.size()) {
      addPage(page / PAGES_PER_TABLE, page % PAGES_PER_TABLE);
    }
    final byte[] bytes = tables[page / PAGES_PER_TABLE][page % PAGES_PER_TABLE];
    view.wrap(bytes, position % PAGE_LENGTH, restOfPage(position));
    return view;
  }

  /** Releases all pages, and all tables but the first. */
  void release() {
    freePages.takeAll(pages);
    if (tables.length > 1) {
      tables = Arrays.copyOf(tables, 1);
    }
  }

  private void addPage(final int table, final int entry) {
    if (table == tables.length) {
      tables = Arrays.copyOf(tables, 2 * table);
    }
    if (tables[table] == null) {
      tables[table] = new byte[PAGES_PER_TABLE][];
    }
    final Page page = freePages.size() == 0 ? new Page() : freePages.removeLast();
    pages.add(page);
    tables[table][entry] = page.bytes;
  }
}
