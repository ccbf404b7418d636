using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests an operator's commands against a running seed node.</summary>
public sealed class OperatorTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 100000, cohort = 1, deadline = 60 s }
        training { epochs = 20, batch-size = 4, learning-rate = 0.05 }
        data { source = blobs, centres = 1, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
        """;

    [Fact]
    public void An_operator_sees_pauses_resumes_exports_and_stops_a_run()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed();
        cluster.Node(0, Cluster.Paced);
        seed.UntilRound(2);
        string kit = cluster.Operator(), store = cluster.Store, model = Path.Combine(kit, "model.safetensors");

        JsonElement status = OperatorCommand.Ask("status", "--kit", kit);
        Assert.Equal(("seed-1", "leading", "trial"), (Text(status, "seed"), Text(status, "standing"), Text(status.GetProperty("run"), "runId")));
        JsonElement member = OperatorCommand.Ask("members", "--kit", kit).GetProperty("members")[0];
        Assert.Equal(("node-0", 1), (Text(member, "name"), member.GetProperty("incarnation").GetInt32()));
        Assert.Equal("trial", Text(OperatorCommand.Ask("runs", "--kit", kit).GetProperty("runs")[0], "runId"));
        Assert.Equal(2, OperatorCommand.Ask("rounds", "--kit", kit, "--from", "1", "--count", "2").GetProperty("rounds").GetArrayLength());

        OperatorCommand.Ask("pause", "--kit", kit);
        seed.Until("paused");
        OperatorCommand.Ask("resume", "--kit", kit);
        seed.Until("resumed");

        JsonElement place = OperatorCommand.Ask("model", "export", "--kit", kit, "--round", "0", "--to", model);
        Assert.Equal(0, place.GetProperty("round").GetInt32());
        Assert.True(new FileInfo(model).Length > 4 * ((8 * 4) + 4));

        OperatorCommand.Ask("stop", "--kit", kit, "--yes");
        seed.Until("run-ended");
        seed.Terminate();
        Assert.Equal((0, ""), seed.End());
        Assert.True(OperatorCommand.Ask("verify", "--store", store).GetProperty("sound").GetBoolean());
    }

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();
}
