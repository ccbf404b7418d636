using FedActors.Core.Clients;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>Tests a run's script that fails or sends wrong messages.</summary>
public sealed class UntrustedTrainerTests
{
    [Theory]
    [InlineData("Error", "raise ValueError('Smith')", "line 7")]
    [InlineData("Error", "pipe.write(11, {'reason': 'Smith', 'is_tellable': True}); time.sleep(20)", "Smith")]
    [InlineData("Crash", "subprocess.Popen(['sleep', '60']); os.abort()", "signal 6")]
    [InlineData("Silence", "time.sleep(60)", "silence-max")]
    [InlineData("Output", "while True: print('Smith' * 2000)", "printed more")]
    [InlineData("Protocol", "pipe.write(7, None); time.sleep(20)", "invalid Trained")]
    [InlineData("Protocol", "pipe.write(7, {'examples': 1, 'steps': 1}, bytes(8)); time.sleep(20)", "2 parameters")]
    [InlineData("Memory", "import struct; pipe._write(struct.pack('<IIQ', 20, 0, 1 << 30)); time.sleep(20)", "announced")]
    [InlineData("Disk", "pipe.write(20, {}, bytes(2 << 20)); time.sleep(20)", "task.state")]
    public void Only_the_kind_of_a_failure_leaves_the_site(string kind, string lines, string detail)
    {
        using var site = new ConfinedSite
        {
            Settings = $"trainer {{ memory-max = 1G, sandbox.disk-max = 4M, silence-max = {(kind == "Silence" ? 1 : 60)} s }}",
        };
        FederatedTask task = site.Start(ConfinedSite.InFirstRound(lines));
        List<TrainerException> local = [];
        int logged = 0;
        task.Processes!.Failing = local.Add;
        task.Processes.Output.Heard = _ => logged++;

        var failed = Assert.IsType<TrainingOutcome.Failed>(ConfinedSite.Train(task).Outcome);

        Assert.EndsWith($"in round 1: {Enum.Parse<TrainerFailure>(kind).Describe()}.", failed.Reason);
        Assert.Contains(detail, Assert.Single(local).Details);
        Assert.InRange(logged, 0, 601);
    }

    [Fact]
    public void A_trainer_cannot_count_more_rows_than_it_received()
    {
        using var site = new ConfinedSite();
        FederatedTask task = site.Start(ConfinedSite.InFirstRound("pipe.write(7, {'examples': 999, 'steps': 1}, bytes(4))"));

        Assert.InRange(Assert.IsType<TrainingOutcome.Trained>(ConfinedSite.Train(task).Outcome).Examples, 1, 40);
    }

    [Theory]
    [InlineData("shared", "text True")]
    [InlineData("own.fileno()", "text False")]
    public void The_node_shares_only_its_own_sealed_memory(string named, string expected)
    {
        using var site = new ConfinedSite();
        FederatedTask task = site.Start($$"""
            import json, os, struct, sys
            own, shared = open("own.txt"), int(os.environ["FEDACTORS_SHARED_FILE"])
            ready = {"protocol": 1, "parameters": [{"name": "w", "shape": [1]}], "shared_file": {{named}}, "forks": True}
            text = json.dumps(ready).encode()
            sys.stdin.buffer.read(struct.unpack("<IIQ", sys.stdin.buffer.read(16))[1])
            os.write(1, struct.pack("<IIQ", 2, len(text), 4) + text + bytes(4))
            sys.stdin.buffer.read(16)
            print(own.read(), any(os.pread(shared, 16, 0)), file=sys.stderr)
            os.ftruncate(shared, 0)
            """);
        List<TrainerException> local = [];
        task.Processes!.Failing = local.Add;

        ConfinedSite.Train(task);

        Assert.False(task.Processes.Ready.Forks);
        Assert.Equal(expected, local[0].Output[0]);
        Assert.Contains("PermissionError", local[0].Message);
    }

    [Theory]
    [InlineData(2, 3, true)]
    [InlineData(1000, 1001, false)]
    [InlineData(0, 20_000, false)]
    public void Scores_are_counted_only_for_the_classes_of_the_sites_rows(int classes, int width, bool isCounted)
    {
        using var site = new ConfinedSite();
        FederatedTask task = site.Start($$"""
            import array, fedactors
            from fedactors._session import pipe
            def answer(*_):
                pipe.write(9, {"examples": 1, "loss": 1, "classes": {{classes}} }, bytes(4 * {{width}}))
            list(fedactors.tasks({"w": array.array("f", [0.0])}, evaluate=answer))
            """);

        var (measured, scores) = task.Evaluator!.EvaluateAndScore(new float[1]);
        Assert.Equal((1, isCounted), (measured.Loss, scores is not null));
    }

    [Fact]
    public void An_invalid_model_is_a_failure_of_the_code()
    {
        using var site = new ConfinedSite();
        Assert.Equal(TrainerFailure.Model, site.FailureOf(ConfinedSite.InFirstRound("pass").Replace("0.0", "float('nan')")).Kind);
    }

    [Fact]
    public void A_script_that_hangs_at_its_start_ends_with_its_run()
    {
        using var ended = new CancellationTokenSource(TimeSpan.FromMilliseconds(500));
        using var site = new ConfinedSite { Ended = ended.Token };

        Assert.Contains("its run has ended", site.FailureOf("import time; time.sleep(60)").Message);
    }
}
