using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace FedActors.Cli.Cluster;

/// <summary>
/// Submits a run's settings to a seed node. A seed node of an earlier release rejects settings that it does not know.
/// </summary>
internal static partial class RunSubmission
{
    // Settings that can be omitted when submitting to a seed node from an earlier release. Such a node supports only one
    // train/test split method and one set of defaults, and lets each site use its own code.
    private static readonly string[] Dispensable = ["data.split", "data.sent-defaults", "training.table-defaults", "model.code"];

    /// <summary>
    /// Submits the run. A setting is omitted if the seed node does not recognise it and the run does not use it.
    /// </summary>
    /// <exception cref="MalformedInputException">The run uses a setting that the seed node does not know.</exception>
    /// <param name="withoutCode">Returns the run, signed again without the digest of its code.</param>
    public static RunRow Send(FederationOptions run, Func<string, RunRow> send, Func<FederationOptions>? withoutCode = null)
    {
        JsonNode settings = JsonNode.Parse(EffectiveConfiguration.Json(run))!;
        while (true)
        {
            try
            {
                return send(settings.ToJsonString());
            }
            catch (ProblemException error) when (run.Run.SetupWaitMax is not null && UnknownWait().IsMatch(error.Problem.Detail))
            {
                ErrorLine.Warn(["the seed node runs an earlier release without run.wait-max = auto, so waits have no limit."]);
                static FederationOptions Unbound(FederationOptions bound) =>
                    bound with { Run = bound.Run with { WaitMax = null, SetupWaitMax = null } };
                return Send(Unbound(run), send, withoutCode is null ? null : () => Unbound(withoutCode()));
            }
            catch (ProblemException error) when (UnknownSetting().Match(error.Problem.Detail) is { Success: true } unknown)
            {
                string path = unknown.Groups["path"].Value;
                if (path == "model.named-code" && withoutCode is not null)
                {
                    ErrorLine.Warn(["the seed node runs an earlier release, so each site trains with its own code, which may not "
                        + $"be {run.Model.Code!.Name}. Upgrade the seed nodes to have the code compared."]);
                    return Send(withoutCode(), send);
                }

                string[] names = path.Split('.');
                if (At(settings, names[..^1]) is not JsonObject section || !section.ContainsKey(names[^1]))
                {
                    throw;
                }

                JsonNode defaults = JsonNode.Parse(EffectiveConfiguration.Json(FederationSettings.Defaults))!;
                if (path == "compression.automatic")
                {
                    ErrorLine.Warn(["the seed node runs an earlier release, so models and updates are not compressed."]);
                }
                else if (path == "run.shift-min")
                {
                    ErrorLine.Warn(["the seed node runs an earlier release, so the sites must be online together."]);
                }
                else if (!Dispensable.Contains(path) && !JsonNode.DeepEquals(At(settings, names), At(defaults, names)))
                {
                    throw new MalformedInputException(
                        path, "the seed node runs an earlier release, which does not support this setting. Upgrade the seed "
                            + "nodes, or remove the setting.");
                }

                section.Remove(names[^1]);
            }
        }
    }

    private static JsonNode? At(JsonNode root, string[] names) => names.Aggregate((JsonNode?)root, (node, name) => (node as JsonObject)?[name]);

    [GeneratedRegex(@"(?<path>[a-z0-9.-]+): found an unknown setting")]
    private static partial Regex UnknownSetting();

    [GeneratedRegex(@"run\.wait-max: ")]
    private static partial Regex UnknownWait();
}
