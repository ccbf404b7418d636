namespace FedActors.Torch.Native;

/// <summary>
/// Returns the holes in glibc's heap to the system. A freed tensor's block is too small for the next one of the same size and
/// its alignment, so holes accumulate. Trimming only at a new peak costs nothing once the heap has settled.
/// </summary>
internal static partial class NativeHeap
{
    private static long _peak = OperatingSystem.IsLinux() ? 0 : long.MaxValue;
    private static long _nextCheck;

    public static void TrimIfGrown()
    {
        const long StepBytes = 1 << 22;
        // Reading the working set takes as long as a small network's step.
        if (Environment.TickCount64 < _nextCheck)
        {
            return;
        }

        _nextCheck = Environment.TickCount64 + 200;
        if (Environment.WorkingSet is var resident && resident - StepBytes > _peak)
        {
            _peak = resident;
            _ = Trim(0);
        }
    }

    // libtorch for Linux needs glibc, so the function exists.
    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint kept);
}
