package io.synod.examples.exchange.engine;

/** A doubly linked list whose elements hold the links. An element is in at most one such list. */
final class IntrusiveList<T extends IntrusiveList.Node<T>> {
  static class Node<T> {
    T previous;
    T next;
  }

  private T first;
  private T last;
  private int size;

  /** Returns the oldest element, or null if the list is empty. */
  T first() {
    return first;
  }

  int size() {
    return size;
  }

  void add(final T element) {
    element.previous = last;
    element.next = null;
    if (last == null) {
      first = element;
    } else {
      last.next = element;
    }
    last = element;
    size++;
  }

  /** Moves all elements of another list to the end of this one, in constant time. */
  void takeAll(final IntrusiveList<T> other) {
    if (other.first != null) {
      final T next = other.first.next;
      add(other.first);
      last.next = next;
      last = other.last;
      size += other.size - 1;
      other.first = other.last = null;
      other.size = 0;
    }
  }

  /** Removes and returns the newest element of a list that is not empty. */
  T removeLast() {
    final T element = last;
    remove(element);
    return element;
  }

  void remove(final T element) {
    if (element.previous == null) {
      first = element.next;
    } else {
      element.previous.next = element.next;
    }
    if (element.next == null) {
      last = element.previous;
    } else {
      element.next.previous = element.previous;
    }
    size--;
  }
}
