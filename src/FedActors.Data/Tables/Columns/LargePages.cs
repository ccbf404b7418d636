namespace FedActors.Data.Tables.Columns;

/// <summary>Has memory come and go in pages of megabytes. In a virtual machine, page faults of four kilobytes cost as much as reading the numbers.</summary>
internal static unsafe partial class LargePages
{
    private const nuint PageBytes = 4096, LargeBytes = 2 << 20;
    private const int Huge = 14, DontNeed = 4;

    /// <summary>Tells Linux that memory is about to be filled; a wish, which it may pass over.</summary>
    public static void Wish(void* start, nuint bytes) => Advise(start, bytes, PageBytes, Huge);

    /// <summary>Gives back what memory holds, though not the memory itself: its large pages can serve others.</summary>
    public static void Forget(void* start, nuint bytes) => Advise(start, bytes, LargeBytes, DontNeed);

    private static void Advise(void* start, nuint bytes, nuint page, int advice)
    {
        nuint first = ((nuint)start + page - 1) & ~(page - 1), end = ((nuint)start + bytes) & ~(page - 1);
        if (OperatingSystem.IsLinux() && end > first)
        {
            _ = Advise((void*)first, end - first, advice);
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(void* start, nuint length, int advice);
}
