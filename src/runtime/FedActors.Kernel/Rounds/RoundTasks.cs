namespace FedActors.Core.Rounds;

/// <summary>Builds the task messages of one attempt.</summary>
internal sealed class RoundTasks(RoundSetting setting, RunTerms terms)
{
    public ClientMessage.TrainTask For(RoundPlan plan, int slot, Instant now)
    {
        PlannedSlot planned = plan.Slots[slot];
        TimeSpan? trainFor = planned.Budget is not { } budget ? null
            : budget.TrainUntil > now ? budget.TrainUntil - now : TimeSpan.Zero;
        LocalTraining local = plan.Instruction is not { } instruction ? plan.LocalOf(slot)
            : plan.LocalOf(slot) with { Instruction = instruction.FindMessage(planned.Client) };
        return new ClientMessage.TrainTask(
            plan.KeyOf(slot), plan.Model, plan.Seed ?? setting.Options.Seed, local, plan.Deadline - now,
            trainFor, plan.Masked, terms, planned.Deferred, LastCounted: planned.LastCounted)
        {
            After = setting.Link,
            StepsExpected = planned.Budget?.StepsExpected,
            Query = plan.Query,
            Region = planned.Region is not { } region ? null
                : new RegionOrder(plan.Scale, planned.ExamplesMax, region.WeightTotal),
        };
    }
}
