namespace FedActors.Node.Hosting;

/// <summary>Memory that a process needs to start and no longer: settings are read and code is compiled once.</summary>
internal static partial class StartMemory
{
    // Of a larger heap most is the centre's data, and looking through it costs more than it gives back.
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
            // Only the GNU library keeps what was freed.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint kept);
}
