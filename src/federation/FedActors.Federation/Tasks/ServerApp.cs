using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace FedActors.Federation.Tasks;

/// <summary>A Flower app's server, in a process on the starter's machine. server_side.py is the other end.</summary>
internal sealed class ServerApp : IDisposable
{
    private readonly Process _process;
    private CancellationToken _cancellation;
    private CancellationTokenRegistration _ending;
    private string _lastLine = "";

    private ServerApp(Process process, Action<string> heard)
    {
        _process = process;
        process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is { } text)
            {
                _lastLine = text.Trim() is "" ? _lastLine : text;
                heard(text);
            }
        };
        process.BeginErrorReadLine();
    }

    /// <summary>The number of rounds that the app asks of its strategy; null if it states none.</summary>
    public int? Rounds { get; private set; }

    /// <summary>Whether the app has a function that scores the rounds' models.</summary>
    public bool Evaluates { get; private set; }

    /// <summary>What leading the run would take; null if the app's recorded messages are enough.</summary>
    public LeadTerms? Lead { get; private set; }

    /// <summary>Whether this machine has the files of a Flower app for these settings.</summary>
    public static bool IsAtHand(ModelOptions model) => model.Kind == ModelKind.Flower && File.Exists(LocalCode.PathOf(model));

    /// <summary>Runs the app until it starts its strategy. Returns null if it has no server.</summary>
    /// <param name="heard">Receives what the app prints.</param>
    /// <param name="cancellation">See <see cref="EndWith"/>.</param>
    /// <exception cref="MalformedInputException">The app fails.</exception>
    public static ServerApp? Start(FederationOptions run, Action<string> heard, CancellationToken cancellation)
    {
        var app = new ServerApp(Launch(run), heard);
        app.EndWith(cancellation);
        try
        {
            if (app.Read() is not { } plan)
            {
                app.Dispose();
                return null;
            }

            (app.Rounds, app.Evaluates) = ((int?)plan["rounds"], (bool?)plan["evaluates"] == true);
            app.Lead = plan["lead"] is { } lead
                ? new LeadTerms((string)lead["reason"]!, (bool)lead["scores"]!, (int?)lead["sites_min"]) : null;
            return app;
        }
        catch
        {
            app.Dispose();
            throw;
        }
    }

    /// <summary>Lets a cancellation end the app, and with it any call that waits for the app.</summary>
    public void EndWith(CancellationToken cancellation)
    {
        _ending.Dispose();
        _ending = cancellation.Register(() => _process.Kill(entireProcessTree: true));
        _cancellation = cancellation;
    }

    /// <summary>Returns the app's scores of a model; none if it skips that round.</summary>
    /// <exception cref="MalformedInputException">The app fails.</exception>
    public Dictionary<string, double> Score(int round, string model)
    {
        Write(new JsonObject { ["round"] = round, ["model"] = model });
        JsonNode answer = Read() ?? throw Failure("it has exited");
        if (answer["metrics"] is not JsonObject metrics)
        {
            throw Failure($"{answer["error"]}");
        }

        return metrics.ToDictionary(metric => metric.Key, metric => (double?)metric.Value ?? double.NaN);
    }

    /// <summary>Tells a leading app the last round's result. Returns its instruction, or null at its end.</summary>
    /// <param name="sites">The sites that it can choose.</param>
    /// <exception cref="MalformedInputException">The app fails.</exception>
    public RoundInstruction? Continue(int round, LedRound last, IReadOnlyList<int> sites)
    {
        JsonObject news = AppLeader.SplitMetrics(last.Metrics);
        (news["model"], news["replies"], news["scores_own_model"]) = (last.Model, last.Sites, last.ScoresOwnModel);
        news["sites"] = new JsonArray([.. sites.Select(site => (JsonNode)site)]);
        Write(news);
        if (Read()?["messages"] is not JsonArray messages)
        {
            return null;
        }

        var instruction = new RoundInstruction(round, [.. messages.Select(message => message!["content"]!.ToJsonString())],
            messages is [{ } only] && only["site"] is null ? null : [.. messages.Select(message => (int)message!["site"]!)]);
        return instruction.Validate() is { } flaw ? throw Failure($"{flaw}. Send less in the configuration") : instruction;
    }

    /// <summary>Lets the strategy return this model, and waits for the code after it.</summary>
    /// <param name="history">For each round, its number and the sites' training and test metrics.</param>
    /// <exception cref="MalformedInputException">The app fails.</exception>
    public void Finish(string model, JsonArray history)
    {
        Write(new JsonObject { ["model"] = model, ["history"] = history });
        Read();
    }

    /// <summary>Ends the app. Unless it has been finished, its code after training does not run.</summary>
    public void Dispose()
    {
        _ending.Dispose();
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private static Process Launch(FederationOptions run)
    {
        try
        {
            return Process.Start(ProcessTask.CommandOfServerSide(run).ToStartInfo())!;
        }
        catch (Win32Exception error)
        {
            throw Failure(error.Message);
        }
    }

    private static MalformedInputException Failure(string reason) =>
        new("the app's server", $"{ShownText.OneLine(reason, 1000, '?').TrimEnd('.')}.");

    private void Write(JsonObject request)
    {
        try
        {
            _process.StandardInput.WriteLine(request.ToJsonString());
        }
        catch (IOException)
        {
            // The process has ended, and the next read reports why.
        }
    }

    /// <summary>Returns null if the process has exited without an error.</summary>
    private JsonNode? Read()
    {
        string? line = _process.StandardOutput.ReadLine();
        _cancellation.ThrowIfCancellationRequested();
        if (line is not null)
        {
            return JsonNode.Parse(line);
        }

        _process.WaitForExit();
        return _process.ExitCode == 0 ? null : throw Failure(_lastLine is "" ? $"exit code {_process.ExitCode}" : _lastLine);
    }
}

/// <param name="Reason">A clause that names the part of the app which must run beside the rounds.</param>
/// <param name="NeedsScores">Whether each of the app's rounds needs a second one, in which the sites only score.</param>
/// <param name="SitesMin">The fewest sites that the app is known to choose; null if it chooses all.</param>
internal sealed record LeadTerms(string Reason, bool NeedsScores, int? SitesMin);
