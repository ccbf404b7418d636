using System.Text.Json.Nodes;

namespace FedActors.Promises.Tests.Running;

/// <summary>A person who has only one site's kit in a folder from <c>init</c>.</summary>
internal sealed record Steward(string Folder, string Site)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public string Models => $"{Folder}/kits/{Site}/state/models";

    public static void Await(Func<bool> isReached, Func<string> describe)
    {
        bool Poll()
        {
            Task.Delay(PollInterval).Wait();
            return isReached();
        }

        Promise.Require(isReached() || SpinWait.SpinUntil(Poll, WatchedProcess.Patience), Reason.NoModel, describe());
    }

    public Command Ask(params string[] arguments) => Command.Run([.. arguments, "--kit", $"{Folder}/kits/{Site}"]);

    public JsonNode ReadResults(string run) =>
        JsonNode.Parse(Ask("site", "results", "--run", run, "--json").RequireSuccess(Reason.Refused).Output)!;

    /// <summary>Returns the run's latest model if it is complete or has a problem; otherwise null.</summary>
    public JsonNode? FindSettled(string run) => ReadResults(run)["models"]!.AsArray().LastOrDefault() is { } model
        && ($"{model["stage"]}" == "complete" || model["problem"] is not null) ? model : null;

    public JsonNode AwaitModel(string run)
    {
        Await(() => FindSettled(run) is not null, () => $"{Site} has no model: {ReadResults(run)}");
        return FindSettled(run)!;
    }
}
