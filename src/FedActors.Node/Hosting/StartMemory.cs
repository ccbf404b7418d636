namespace FedActors.Node.Hosting;

/// <summary>
/// Returns memory to the operating system after startup. The memory was needed only for reading settings and for JIT
/// compilation.
/// </summary>
internal static partial class StartMemory
{
    // A heap above this size consists mostly of the site's data, so a compacting collection would be expensive and free little.
    private const int HeapBytesMax = 1 << 26;

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(15);

    public static async Task GiveBackAsync()
    {
        await Task.Delay(StartMax);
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
            // Only glibc has malloc_trim, and only glibc retains freed memory.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint kept);
}
