namespace FedActors.Daemon;

/// <summary>
/// The side of a seed node or node that only its parent process slows, freezes and stops. Speeds arrive on standard input,
/// which only the parent can write, so no fault comes from the network.
/// </summary>
internal sealed partial class ParentControl
{
    /// <summary>The first argument of such a process.</summary>
    public const string Argument = "--controlled";

    private const int SetParentDeathSignal = 1, LinuxContinue = 18;

    private double _speed;

    private ParentControl()
    {
        // Job control signals a whole process group: Ctrl-Z would freeze every node, and fg would wake a frozen one.
        if (!OperatingSystem.IsWindows())
        {
            _ = SetProcessGroup(0, 0);
        }

        // A frozen node cannot notice that its input has closed, so the death of its parent must wake it.
        if (OperatingSystem.IsLinux())
        {
            _ = Control(SetParentDeathSignal, LinuxContinue, 0, 0, 0);
        }
    }

    /// <summary>Removes <see cref="Argument"/> and submits to the parent. Returns null if there is no such argument.</summary>
    /// <remarks>Call this on the main thread, because Linux forgets the parent's signal when the calling thread ends.</remarks>
    public static ParentControl? Accept(ref string[] arguments)
    {
        if (arguments is not [Argument, .. var others])
        {
            return null;
        }

        arguments = others;
        return new ParentControl();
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

    [LibraryImport("libc", EntryPoint = "setpgid")]
    private static partial int SetProcessGroup(int process, int group);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nint second, nint third, nint fourth, nint fifth);
}
