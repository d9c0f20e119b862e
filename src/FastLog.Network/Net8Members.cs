#if !NET9_0_OR_GREATER
namespace FastLog.Network;

/// <summary>What later runtimes have and .NET 8 lacks.</summary>
internal static class Net8Members
{
    public static void Remove<T, TPriority>(
        this PriorityQueue<T, TPriority> queue, T element, out T? removed, out TPriority? priority)
        where T : class
    {
        var items = queue.UnorderedItems.ToList();
        (removed, priority) = items.Find(item => item.Element == element);
        queue.Clear();
        queue.EnqueueRange(items.Where(item => item.Element != element));
    }
}
#endif
