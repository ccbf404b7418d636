namespace FedActors.Core.Vectors;

/// <summary>
/// Asks Linux to use huge pages. In a virtual machine, 4 KiB page faults can cost as much time as parsing the numbers.
/// </summary>
internal static unsafe partial class LargePages
{
    private const nuint PageBytes = 4096, LargeBytes = 2 << 20;
    private const int Huge = 14, DontNeed = 4;

    /// <summary>Advises Linux to back the memory with huge pages. The kernel may ignore the advice.</summary>
    public static void Wish(void* start, nuint bytes) => Advise(start, bytes, PageBytes, Huge);

    /// <summary>
    /// Discards the contents of a memory range without unmapping it, so that the kernel can reuse its huge pages.
    /// </summary>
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
