using FedActors.Cli.Processes;
using FedActors.Jobs;
using FedActors.Runs.Jobs;
using FedActors.Runs.Local;
using FedActors.Runs.Messages;
using FedActors.Runs.Tabular;
using FedActors.Simulation.Scenarios;
using Cue = FedActors.Simulation.Faults.Cue;
using CueKind = FedActors.Simulation.Faults.CueKind;

namespace FedActors.Promises.Tests.Running;

/// <summary>
/// Simulates a folder from <c>init</c>. It starts the job of <c>simulate FOLDER</c> itself, because the command has no option
/// for faults by round or for seeded noise.
/// </summary>
internal static class FolderTrial
{
    private static readonly Memo<Folder> Folders = new();

    /// <summary>A rehearsal changes no kit, so runs that differ only in their faults share a folder.</summary>
    public static Folder Prepare(Kind kind, TrialPlan plan)
    {
        string setting = kind.Method is null ? "run.rounds" : "model.trees.count";
        string[] rounds = plan.Rounds is null ? [] : ["--set", $"{setting}={plan.Rounds}"];
        string[] permission = plan.PermitsNewCategories ? ["--set", "node.policy.permissions=[new-categories]"] : [];
        return Folders.Get(
            $"{kind.Name} on {plan with { Faults = [], Settings = [] }}",
            () => Folder.Create(kind, plan.Problem, plan.Problem.Sites, [.. rounds, .. permission]));
    }

    public static Run Start(Kind kind, TrialPlan plan) => JobErrors.Translate(() =>
    {
        (string file, ScenarioOverrides overrides) = FolderRehearsal.Open(
            Prepare(kind, plan).Path, new ScenarioOverrides { Settings = [.. ListSettings(plan)] });
        Site[] sites = [.. overrides.Sites.Select(site => plan.Script(Site.FromLoadData(site.Name)))];
        overrides = overrides with
        {
            Sites = [.. overrides.Sites.Zip(sites, (site, scripted) => site with { Noise = scripted.Noise })],
            Cues =
            [
                .. sites.SelectMany((site, number) => site.Cues.Select(cue => cue with { Site = number })),
                .. plan.ListLeaderDeaths().Select(round => new Cue(CueKind.KillLeader).InRound(round)),
            ],
        };
        LocalRunHandle handle = new SimulationRunner(LocalStudies.AndTraining, MessageSink.None)
            .Start(new RunJob { File = file, Overrides = overrides });
        handle.ComparesSites = false;
        return new Run(Folder.RunName, handle, new UserFailure(), cues: []);
    });

    /// <summary>Returns what a user would pass to <c>--set</c>.</summary>
    private static IEnumerable<string> ListSettings(TrialPlan plan)
    {
        int late = plan.Faults.Count(fault => fault.Kind is FaultKind.Newcomer or FaultKind.Visitor);
        string[] start = late == 0 ? [] : [$"run.members-expected={plan.Problem.Sites.Length - late}"];
        string[] standby = plan.ListLeaderDeaths().Any() ? ["cluster.seeds=2"] : [];
        return [.. start, .. standby, .. plan.Settings.Select(setting => SettingText.Format(setting.Name, setting.Value))];
    }
}
