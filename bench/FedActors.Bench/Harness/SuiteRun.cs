using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Bench.Rounds;

namespace FedActors.Bench.Harness;

/// <summary>The counts of one run of <c>./fedactors test</c>. A count is null if the run has not printed it.</summary>
internal sealed class SuiteRun(string output)
{
    public double? Passed => ReadCount(@"(?m)^(\d+) passed, ");

    public double? Failed => ReadCount(@", (\d+) failed, ");

    public double? Skipped => ReadCount(@", (\d+) skipped\n");

    /// <summary>Runs the tests with this name, whose draws a variable chooses. Failures appear on standard error.</summary>
    public static SuiteRun Run(string name, string variable, string draws)
    {
        var start = new ProcessStartInfo(Repository.Find("fedactors"), ["test", name])
        {
            RedirectStandardOutput = true,
            Environment = { [variable] = draws },
        };
        using Process tests = Process.Start(start)!;
        return new SuiteRun(tests.StandardOutput.ReadToEnd());
    }

    public double? ReadCount(string pattern) =>
        int.TryParse(Regex.Match(output, pattern).Groups[1].Value, out int count) ? count : null;
}
