using System.Collections.Concurrent;
using FedActors.Configuration.Options;
using FedActors.Federation.Tasks;
using Shared;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>A shell script stands in for the Python that runs a Flower app's server. It never answers with a score.</summary>
public sealed class ServerStarterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-starter-").FullName;

    private string Starts => Path.Combine(_directory, "starts");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void The_server_that_has_stated_its_rounds_also_serves_the_run()
    {
        FederationOptions run = WriteApp();
        var printed = new BlockingCollection<string>();
        using var starter = new ServerStarter();

        Assert.Equal(7, starter.ReadPlan(run).Rounds);
        using ServerApp? app = starter.Start(run, printed.Add, TestContext.Current.CancellationToken);

        Assert.True(app!.Evaluates);
        Assert.Single(File.ReadAllLines(Starts));
        Assert.Equal("loading", printed.Take(TestContext.Current.CancellationToken));
    }

    [Fact]
    public void A_cancellation_ends_the_wait_for_a_score()
    {
        using var stop = new CancellationTokenSource();
        using var starter = new ServerStarter();
        using ServerApp? app = starter.Start(WriteApp(), StopWhileScoring, stop.Token);

        Assert.Throws<OperationCanceledException>(() => app!.Score(1, "model.safetensors"));

        void StopWhileScoring(string line)
        {
            if (line == "scoring")
            {
                stop.Cancel();
            }
        }
    }

    private FederationOptions WriteApp()
    {
        string python = Path.Combine(_directory, "python"), project = Path.Combine(_directory, "pyproject.toml");
        File.WriteAllText(project, "");
        File.WriteAllText(python, $$"""
            #!/bin/sh
            echo started >> '{{Starts}}'
            echo loading >&2
            echo '{"rounds": 7, "evaluates": true}'
            while read -r request; do echo scoring >&2; done
            """);
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("The stand-in needs a POSIX shell.");
        }
        else
        {
            File.SetUnixFileMode(python, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return Texts.Options($$"""model { kind = flower, script = "{{project}}" }, trainer.python = "{{python}}" """);
    }
}
