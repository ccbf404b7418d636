namespace FedActors.Configuration.Validation;

/// <content>Rejects settings that give a robust rule too few updates, or hide the updates from it.</content>
internal static partial class Contradictions
{
    private static void RefuseRule(ConfigSection root, RunOptions run, StrategyOptions strategy)
    {
        if (run.Rule is not { } rule)
        {
            return;
        }

        Refuse(root, run.Versions is { Mixes: true }, "aggregation.rule",
            $"found {rule.Name}, but with run.mode = fedasync each update creates a version, so the rule cannot compare "
            + "updates; set rule = mean or run.mode = fedbuff.");
        string needs = $"aggregation.rule = {rule.Name} needs {rule.UpdatesMin} updates in every round ({rule.UpdatesMinReason})";
        string with = $"with aggregation.rule = {rule.Name}";
        Refuse(root, rule.UpdatesMin > run.CohortSize, "run.cohort",
            $"found {run.CohortSize}, but {needs}; raise run.cohort{OrFewerAttackers(rule)}.");
        Refuse(root, rule.UpdatesMin > run.QuorumMax, "run.fedbuff.buffer",
            $"found {run.Versions?.BufferSize}, but {needs}; raise run.fedbuff.buffer{OrFewerAttackers(rule)}.");
        Refuse(root, rule.UpdatesMin > run.UploadsMin, "run.uploads-min",
            $"found {run.UploadsMin}, but {needs}; set uploads-min = {rule.UpdatesMin} or more, or omit it.");
        Refuse(root, run.Encryption is not null, "aggregation.rule",
            $"found {rule.Name}, which inspects every update, but with aggregation.encryption only their sum is visible; set "
            + "rule = mean or encryption = none.");
        Refuse(root, run.Privacy is not null, "aggregation.rule",
            $"found {rule.Name}, but the noise of privacy.mechanism is calibrated for a mean of clipped updates; set rule = "
            + "mean or mechanism = none.");
        Refuse(root, run.Local.Compression.TopShare < 1 && rule is Median or TrimmedMean or Bulyan, "compression.top-k",
            $"found {run.Local.Compression.TopShare}, but {with} each parameter is aggregated separately and is zero unless "
            + "most sites send it, so the model would not change; set top-k = 1, or use a rule that compares whole updates, "
            + "such as geometric-median.");
        Refuse(root, rule.StartsFromLastChange && (strategy.IsFedSgd || strategy.Create(run.Local).ServerVectors.Count > 0), "aggregation.rule",
            $"found {rule.Name}, which assumes that the model's last change equals the last mean update, but strategy.name = "
            + $"{strategy.Name} takes a different server step; use fedavg or fedprox, or another rule.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {with} each site may contribute only one update per round, and a late update could count as a "
            + "second one; set late = refuse.");
    }

    private static string OrFewerAttackers(IRobustRule rule) => rule is Krum or MultiKrum or Bulyan ? $", or lower aggregation.{rule.Name}.attackers" : "";
}
