namespace FedActors.Network.Admin;

/// <summary>What a node says about its machine, with or without a run. No decision of a run depends on it.</summary>
/// <param name="Machine">Null if the site withholds it, and with it the times of its tasks.</param>
internal sealed record MachineReport(string Software, MachineFacts? Machine = null, IReadOnlyList<RunTimes>? Runs = null)
{
    public const int BytesMax = 128 << 10, TextLengthMax = 40;

    private const int CoresMax = 1 << 16, RunsMax = 256;
    private const long MemoryBytesMax = 1L << 56;
    private const double SecondsMax = 1e8, SpeedMax = 1e15;

    /// <summary>Returns text that is safe for a terminal and a log, and short enough for a column.</summary>
    public static string Bound(string text) =>
        string.Concat(text.Take(TextLengthMax).Select(letter => letter is >= ' ' and <= '~' ? letter : '?'));

    /// <summary>Returns why the numbers cannot be true, or null.</summary>
    public string? Validate()
    {
        if (Machine is { Cores: < 1 or > CoresMax } or { MemoryBytes: < 0 or > MemoryBytesMax })
        {
            return $"expected 1 to {CoresMax} cores, and 0 to {MemoryBytesMax} bytes of memory";
        }

        bool areValid = (Runs ?? []).All(run => run is { Tasks.Count: <= TaskMeter.TasksMax } && run.Tasks.All(IsPossible));
        return areValid && Runs is not { Count: > RunsMax } ? null
            : $"expected at most {RunsMax} runs of {TaskMeter.TasksMax} tasks, with times from 0 to {SecondsMax} seconds";
    }

    private static bool IsPossible(TaskTimes? task) => task is
    {
        TrainingSeconds: >= 0 and <= SecondsMax, WaitingSeconds: null or (>= 0 and <= SecondsMax),
        TransferSeconds: >= 0 and <= SecondsMax, ReplySeconds: >= 0 and <= SecondsMax,
        ExamplesPerSecond: null or (>= 0 and <= SpeedMax),
    };
}

/// <param name="Cores">The cores that the process may use.</param>
/// <param name="MemoryBytes">The memory that the process may use.</param>
/// <param name="Device">What <c>training.device</c> offers to networks: cpu, cuda, mps, or the name of a GPU.</param>
internal sealed record MachineFacts(int Cores, long MemoryBytes, string Device);

/// <param name="Tasks">The latest tasks, oldest first.</param>
internal sealed record RunTimes(string Run, IReadOnlyList<TaskTimes> Tasks);

/// <summary>The seed node's answer to a <see cref="MachineReport"/>.</summary>
internal sealed record MachineReceipt;
