using FedActors.Learning.Sandbox;

namespace FedActors.Cli.Local;

/// <summary>Decides how the sites of a local federation treat a run's code if this machine cannot confine it.</summary>
internal static class InitSandbox
{
    /// <summary>Returns the lines to add to a site's node.conf.</summary>
    public static string WriteSettings(InitPlan plan, InitSite site) =>
        FindObstacle(plan) is null || !DropsSandbox(plan, site) ? ""
        : "# The machine on which `fedactors init` ran has no sandbox. Remove this line if you move the kit to one that has.\n"
            + "trainer.sandbox.kind = none\n";

    /// <summary>Returns what to tell the user, or null if the sites can confine code as configured.</summary>
    public static string? Explain(InitPlan plan)
    {
        if (FindObstacle(plan) is not { } obstacle)
        {
            return null;
        }

        ILookup<bool, string> drops = plan.Sites.ToLookup(site => DropsSandbox(plan, site), site => site.Name);
        string dropped = !drops[true].Any() ? "" : " Your code therefore runs with your own rights at "
            + $"{string.Join(", ", drops[true])}, whose node.conf has trainer.sandbox.kind = none.";
        string kept = !drops[false].Any() ? "" : $" Code that a run brings is declined at {string.Join(", ", drops[false])}, "
            + "until node.conf sets trainer.sandbox.kind to wrapper or none.";
        return $"On this machine the sandbox is unavailable: {obstacle}.{dropped}{kept}";
    }

    /// <summary>Whether the sites' code runs in any sandbox.</summary>
    public static bool Confines(InitPlan plan) => FindObstacle(plan) is null && ReadSandbox(plan).Kind != SandboxKind.None;

    /// <summary>Only a user who gives init both their own script and the site's data loses the sandbox there.</summary>
    private static bool DropsSandbox(InitPlan plan, InitSite site) => plan.SendsCode && site.File is not null
        && !ConfigurationLoader.Parse("", "--set", plan.NodeSettings).HasValue("trainer.sandbox");

    private static string? FindObstacle(InitPlan plan) =>
        ReadSandbox(plan) is { Kind: SandboxKind.BuiltIn } sandbox ? sandbox.MissingFeature() : null;

    private static SandboxOptions ReadSandbox(InitPlan plan) => plan.NodeOf(plan.Sites[0]).Federation.Trainer.Sandbox;
}
