package io.synod.examples.exchange.engine;

import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Up to 2 GiB of heap that grow by one page at a time, and are released in constant time. Released
 * pages go to a pool that all accounts share, so later days reuse the pages of the busiest one. The
 * page table has two levels, because a single array would take ever longer to copy.
 */
final class PagedMemory {
  static final int PAGE_LENGTH = 4096;

  private static final int PAGES_PER_TABLE = 128;
  private static final int INITIAL_TABLES = 16;

  /** The released pages and their tables. */
  static final class Pool {
    private final IntrusiveList<Page> pages = new IntrusiveList<>();
    private final IntrusiveList<Table> tables = new IntrusiveList<>();
  }

  private static final class Page extends IntrusiveList.Node<Page> {
    private final byte[] bytes = new byte[PAGE_LENGTH];
  }

  private static final class Table extends IntrusiveList.Node<Table> {
    private final byte[][] pages = new byte[PAGES_PER_TABLE][];
  }

  private final Pool pool;
  private final IntrusiveList<Page> pages = new IntrusiveList<>();
  private final IntrusiveList<Table> tables = new IntrusiveList<>();
  private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
  private byte[][][] directory = new byte[INITIAL_TABLES][][];

  PagedMemory(final Pool pool) {
    this.pool = pool;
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
    final byte[] bytes = directory[page / PAGES_PER_TABLE][page % PAGES_PER_TABLE];
    view.wrap(bytes, position % PAGE_LENGTH, restOfPage(position));
    return view;
  }

  /** Releases all pages. */
  void release() {
    pool.pages.takeAll(pages);
    pool.tables.takeAll(tables);
    if (directory.length > INITIAL_TABLES) {
      directory = new byte[INITIAL_TABLES][][];
    }
  }

  private void addPage(final int table, final int entry) {
    if (table == tables.size()) {
      addTable(table);
    }
    final Page page = pool.pages.size() == 0 ? new Page() : pool.pages.removeLast();
    pages.add(page);
    directory[table][entry] = page.bytes;
  }

  private void addTable(final int index) {
    if (index == directory.length) {
      directory = Arrays.copyOf(directory, 2 * index);
    }
    final Table table = pool.tables.size() == 0 ? new Table() : pool.tables.removeLast();
    tables.add(table);
    directory[index] = table.pages;
  }
}
