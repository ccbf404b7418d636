namespace FedActors.Node.Hosting;

/// <summary>
/// Returns memory to the operating system after startup. The memory was needed only for reading settings and for JIT
/// compilation.
/// </summary>
internal static partial class StartMemory
{
    // The heap size above which the garbage collection is skipped. A larger heap consists mostly of the site's data, so
    // compacting it would be expensive and free little memory.
    private const int HeapBytesMax = 1 << 26;

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(15);

    public static async Task GiveBackAsync(TimeProvider time)
    {
        await Task.Delay(StartMax, time);
        if (GC.GetTotalMemory(forceFullCollection: false) > HeapBytesMax)
        {
            return;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        try
        {
            _ = Trim(0);
        }
        catch (Exception error) when (error is EntryPointNotFoundException or DllNotFoundException)
        {
            // Ignore the error: only glibc has malloc_trim, and other C libraries do not retain freed memory.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint kept);
}
