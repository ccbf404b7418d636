namespace FedActors.Daemon;

/// <summary>
/// The side of a node that its parent process can slow and freeze. Speeds arrive on standard input, which only the parent can
/// write, so no fault comes from the network.
/// </summary>
internal sealed partial class ParentControl
{
    /// <summary>The first argument of such a node.</summary>
    public const string Argument = "--controlled";

    private const int SetParentDeathSignal = 1, LinuxContinue = 18;

    private double _speed;

    /// <summary>Create this on the main thread, because Linux forgets the signal below when the calling thread ends.</summary>
    public ParentControl()
    {
        // A frozen node cannot notice that its input has closed, so the death of its parent must wake it.
        if (OperatingSystem.IsLinux())
        {
            _ = Control(SetParentDeathSignal, LinuxContinue, 0, 0, 0);
        }
    }

    /// <summary>Returns the line that sets a node's speed, or that gives it its own speed back.</summary>
    public static string FormatSpeed(double? speed) => $"{speed ?? 0:R}";

    public double? FindSpeed() => Volatile.Read(ref _speed) is > 0 and var speed ? speed : null;

    public void Hear(string line)
    {
        if (double.TryParse(line, NumberStyles.Float, CultureInfo.InvariantCulture, out double speed))
        {
            Volatile.Write(ref _speed, speed);
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nint second, nint third, nint fourth, nint fifth);
}
