using System.Text.Json.Nodes;

namespace FedActors.Runs.Remote;

/// <summary>Sends a run's settings to a seed node, without those that an earlier release rejects and the run can spare.</summary>
internal static class RunSubmission
{
    // Settings that can be omitted when submitting to a seed node from an earlier release. Such a node supports only one
    // train/test split method and one set of defaults, and lets each site use its own code.
    private static readonly string[] Dispensable =
        ["data.split", "data.sent-defaults", "training.table-defaults", "model.code", "model.from-split"];

    // Settings whose omission changes the run, but does not make it wrong.
    private static readonly Dictionary<string, string> Consequences = new()
    {
        ["compression.automatic"] = "models and updates are not compressed",
        ["run.shift-min"] = "the sites must be online together",
    };

    /// <exception cref="MalformedInputException">The run needs a setting that the seed node does not know.</exception>
    /// <param name="withoutCode">Returns the run, signed again without the digest of its code.</param>
    public static RunRow Send(
        FederationOptions run, MessageSink messages, Func<string, RunRow> send, Func<FederationOptions>? withoutCode = null)
    {
        JsonNode settings = ToJson(run);
        while (true)
        {
            try
            {
                return send(settings.ToJsonString());
            }
            catch (ProblemException error)
            {
                switch (EarlierSeedRefusal.Translate(error.Problem, run.Run))
                {
                    case EarlierSeedRefusal.AutomaticWait:
                        messages.Warn(
                            "the seed node runs an earlier release without run.wait-max = auto, so waits have no limit.");
                        return Send(
                            RemoveWaits(run), messages, send, withoutCode is null ? null : () => RemoveWaits(withoutCode()));
                    case EarlierSeedRefusal.SharedSplit when $"{Find(settings, ["data", "split"])}" == "shared":
                        messages.WarnOnce("the seed node runs an earlier release, so each kind of model has its own test rows.");
                        settings["data"]!["split"] = "stable";
                        break;
                    case EarlierSeedRefusal.UnknownSetting { Path: "model.named-code" } when withoutCode is not null:
                        messages.Warn("the seed node runs an earlier release, so each site trains with its own code, which may "
                            + $"not be {run.Model.Code!.Name}. Upgrade the seed nodes to have the code compared.");
                        return Send(withoutCode(), messages, send);
                    case EarlierSeedRefusal.UnknownSetting { Path: "run.members-expected" }
                        when run.Run.MembersExpected is not null:
                        messages.Warn($"the seed node runs an earlier release, so the run needs {run.Run.FirstMembers} sites "
                            + $"{(run is TrainingOptions { Run.SelectsAll: true } ? "to begin" : "in every round")}.");
                        return Send(
                            RequireSites(run), messages, send, withoutCode is null ? null : () => RequireSites(withoutCode()));
                    case EarlierSeedRefusal.UnknownSetting { Path: var path } when Contains(settings, path):
                        Omit(settings, path, messages);
                        break;
                    default:
                        throw;
                }
            }
        }
    }

    private static void Omit(JsonNode settings, string path, MessageSink messages)
    {
        string[] names = path.Split('.');
        bool isDefault = JsonNode.DeepEquals(Find(settings, names), Find(ToJson(FederationSettings.Defaults), names));
        if (Consequences.TryGetValue(path, out string? consequence))
        {
            messages.WarnOnce($"the seed node runs an earlier release, so {consequence}.");
        }
        else if (!isDefault && !Dispensable.Contains(path))
        {
            throw new MalformedInputException(path, "the seed node runs an earlier release, which does not support this "
                + "setting. Upgrade the seed nodes, or remove the setting.");
        }

        Find(settings, names[..^1])!.AsObject().Remove(names[^1]);
    }

    private static FederationOptions RemoveWaits(FederationOptions run) =>
        run with { Run = run.Run with { WaitMax = null, SetupWaitMax = null } };

    private static FederationOptions RequireSites(FederationOptions run)
    {
        RunOptions all = run.Run with { MembersMin = run.Run.FirstMembers, MembersExpected = null };
        return run with { Run = run is TrainingOptions ? all : all with { SelectsAll = false, ShiftMin = null, UploadsMin = 1 } };
    }

    private static JsonNode ToJson(FederationOptions run) => JsonNode.Parse(EffectiveConfiguration.Json(run))!;

    private static bool Contains(JsonNode settings, string path)
    {
        string[] names = path.Split('.');
        return Find(settings, names[..^1]) is JsonObject section && section.ContainsKey(names[^1]);
    }

    private static JsonNode? Find(JsonNode root, string[] names) =>
        names.Aggregate((JsonNode?)root, (node, name) => (node as JsonObject)?[name]);
}
