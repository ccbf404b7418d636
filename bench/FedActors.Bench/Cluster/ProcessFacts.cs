using System.Globalization;

namespace FedActors.Bench.Cluster;

/// <summary>Reads process statistics from /proc.</summary>
internal static class ProcessFacts
{
    // Linux always reports processor time in hundredths of a second.
    private const double TicksPerSecond = 100;

    /// <summary>Returns a field of the process's status, such as VmRSS or VmHWM, in megabytes (10^6 bytes).</summary>
    public static double Megabytes(int process, string field)
    {
        string line = File.ReadLines(Invariant($"/proc/{process}/status")).First(text => text.StartsWith(field, StringComparison.Ordinal));
        return 1024 * double.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) / 1e6;
    }

    /// <summary>Returns the largest peak memory of the processes with this argument, in megabytes; 0 if there is none.</summary>
    public static double FindLargestPeak(string argument)
    {
        double peak = 0;
        foreach (string folder in Directory.GetDirectories("/proc"))
        {
            try
            {
                if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int process)
                    && File.ReadAllText(Path.Combine(folder, "cmdline")).Split('\0').Contains(argument))
                {
                    peak = Math.Max(peak, Megabytes(process, "VmHWM"));
                }
            }
            catch (Exception error) when (error is IOException or InvalidOperationException)
            {
                // The process has just exited.
            }
        }

        return peak;
    }

    /// <summary>Returns the processor time that the process has used, in seconds.</summary>
    public static double ProcessorSeconds(int process)
    {
        string stat = File.ReadAllText(Invariant($"/proc/{process}/stat"));
        string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return (long.Parse(fields[11], CultureInfo.InvariantCulture) + long.Parse(fields[12], CultureInfo.InvariantCulture)) / TicksPerSecond;
    }

    /// <summary>Returns the processor time of a process and its living descendants, in seconds.</summary>
    public static double TreeSeconds(int process) => ProcessorSeconds(process) + ListChildren(process).Sum(TreeSeconds);

    public static List<int> ListChildren(int process)
    {
        List<int> children = [];
        foreach (string thread in Directory.GetDirectories(Invariant($"/proc/{process}/task")))
        {
            try
            {
                children.AddRange(File.ReadAllText(Path.Combine(thread, "children"))
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(id => int.Parse(id, CultureInfo.InvariantCulture)));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return children;
    }

    /// <summary>
    /// Returns the processor time of each thread, in seconds. Excludes the tiered compilation thread, which is nearly idle
    /// after a few minutes.
    /// </summary>
    public static IReadOnlyDictionary<string, double> LastingThreads(int process)
    {
        var seconds = new Dictionary<string, double>();
        foreach (string thread in Directory.GetDirectories(Invariant($"/proc/{process}/task")))
        {
            try
            {
                if (!File.ReadAllText(Path.Combine(thread, "comm")).StartsWith(".NET Tiered", StringComparison.Ordinal))
                {
                    seconds[thread] = double.Parse(File.ReadAllText(Path.Combine(thread, "schedstat")).Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;
                }
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return seconds;
    }

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);
}
