namespace FedActors.Simulation.Scenarios;

/// <summary>The <see cref="SettingRules"/> of the simulator's sections.</summary>
internal static class ScenarioRules
{
    private const string Stateless = "with membership.on-demand = true, no site state is kept between tasks, so sites cannot "
        + "join or leave, have scripted faults, deliver late updates or switch to another seed node; remove this setting or "
        + "membership.on-demand.";

    public static SettingRules Add(SettingRules rules, ClusterOptions cluster, FederationOptions options)
    {
        (RunOptions run, AttackKind attack, int runs) = (cluster.Run, cluster.Attack.Kind, cluster.ScriptedRuns.Count);
        rules.With("A simulated attack")
            .Refuse("faults.attack.kind = alie, ipm or copycat with a strategy that changes local training",
                attack is AttackKind.Alie or AttackKind.Ipm or AttackKind.Copycat
                    && !options.Strategy.Create(run.Local).TrainsPlainly,
                $"found {SettingType.Kebab(attack)}, whose attackers must know the honest updates, but with strategy.name = "
                + $"{options.Strategy.Name} the updates depend on each site's private state; use sign-flip, gaussian, label-flip "
                + "or model-replacement.")
            .Refuse("faults.attack.kind = label-flip or model-replacement with synthetic updates",
                options.DrawsUpdates && attack is AttackKind.LabelFlip or AttackKind.ModelReplacement,
                $"found {SettingType.Kebab(attack)}, which trains on wrong labels, but updates are generated instead of trained "
                + "(model.kind = none or training.synthetic = true); use another kind.");
        rules.With("membership.on-demand", cluster.OnDemand)
            .Refuse("concurrent.runs", runs > 0,
                $"found {runs} concurrent runs, but on-demand sites have no training queue; remove the concurrent runs or "
                + "membership.on-demand.")
            .Refuse("membership.initial or sites that leave", cluster.Membership is not null, Stateless)
            .Refuse("fleet with late joiners or outages",
                cluster.Fleet.Sites.Any(site => !site.Machine.IsAlwaysUp), Stateless)
            .Refuse("faults.script with faults of sites", cluster.Faults.Any(fault => fault.Kind.StrikesCentre()), Stateless)
            .Refuse("aggregation.encryption", run.Encryption is not null, Stateless)
            .Refuse("run.late = carry", run.Late == LateUpdatePolicy.Carry, Stateless)
            .Refuse("run.mode other than rounds", run.Versions is not null, Stateless)
            .Refuse("cluster.seeds above 1", cluster.Seeds > 1, Stateless)
            .Refuse("cluster.regions", cluster.Regions > 0,
                $"found {cluster.Regions}, but regions need site state between tasks, which is not kept with "
                + "membership.on-demand = true; remove one of the two settings.");
        RunRules.AddRegions(rules, run, cluster.Regions > 0)
            .Refuse("concurrent.runs", runs > 0,
                $"found {runs} concurrent runs, but regions take part in one run at a time; remove the concurrent runs or "
                + "cluster.regions.")
            .Refuse("fleet", cluster.Fleet.Sites.Count > 0,
                "named sites, and nodes with node.emulate, cannot be divided among simulated regions; remove cluster.regions.")
            .Refuse("cluster.regions above run.cohort", cluster.Regions > Math.Min(options.Data.Centres, run.CohortSize),
                $"found {cluster.Regions}, but each region needs at least one selected site, and run.cohort selects "
                + $"{run.CohortSize} of {options.Data.Centres} sites; use fewer regions or a larger cohort.");
        return rules;
    }
}
