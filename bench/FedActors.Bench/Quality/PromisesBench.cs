using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>Runs the common checks with many more random seeds than the tests draw.</summary>
internal static class PromisesBench
{
    private const string Variable = "FEDACTORS_CHECKS";

    // Every check for the fast kinds, and the quality of the other built-in ones. It takes at most ten minutes.
    private const string Short = "all/linear,glm,cox/2-3 awkward,score,several-faults/linear/15-42 "
        + "ordinary,dropout,newcomer/dense,trees,auto,forecast,private/3";

    // The slower a kind trains, the fewer seeds it gets.
    private const string Full = "several-faults/linear/13-300 all/linear,glm,cox/1-12 "
        + "awkward,score,several-faults/dense,trees,auto,forecast,private/9-32 all/dense,trees,auto,forecast,private/2-4 "
        + "straggler,dropout,newcomer,turns,failover/dense,trees/5-6 "
        + "awkward,score,several-faults/cnn,loop,script/2-8 deep,deep-faults/loop/6-15";

    public static void Run(BenchReport report)
    {
        string usual = report.IsQuick ? Short : Full;
        foreach (string draws in (Environment.GetEnvironmentVariable(Variable) ?? usual).Split(' '))
        {
            report.Progress($"checking {draws}");
            Check(report, draws);
        }
    }

    /// <summary>Each failure appears on standard error, with the command that repeats it.</summary>
    private static void Check(BenchReport report, string draws)
    {
        var run = SuiteRun.Run("CommonCheck", Variable, draws);
        double gaps = run.ReadCount(@"known gaps.*: (\d+)") ?? 0;
        double warned = run.ReadCount(@"only through a warning.*: (\d+)") ?? 0;
        (double? passed, double? failed, double? skipped) = (run.Passed, run.Failed, run.Skipped);
        if (skipped > gaps)
        {
            report.Skip($"{draws}: {skipped - gaps} draws", "libtorch or PyTorch is missing; ./fedactors test --all installs them");
        }

        if (passed + failed + gaps == 0)
        {
            return;
        }

        report.Ours($"{draws}: passed", passed - warned, "draws");
        report.Ours($"{draws}: passed only through a warning", warned, "draws");
        report.Ours($"{draws}: known gaps", gaps, "draws");
        report.Ours($"{draws}: other failures", failed, "draws", atMost: 0);
    }
}
