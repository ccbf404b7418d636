using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Declines a task whose settings a network's own loss or optimizer would ignore.</summary>
internal static class CustomTraining
{
    /// <exception cref="ShareableException">A setting of the run would have no effect.</exception>
    public static void Require(nn.Module module, TrainerMessage.Train task)
    {
        (string Setting, string Own)? conflict = module is ICustomLoss && task.ClassWeights is not null
            ? ("training.class-weights", nameof(ICustomLoss))
            : module is ICustomOptimizer && OptimizerSettingOf(task) is { } name ? (name, nameof(ICustomOptimizer)) : null;
        if (conflict is var (setting, own))
        {
            throw new ShareableException($"the run sets {setting}, but the network implements {own}. Remove one of the two");
        }
    }

    /// <exception cref="ShareableException">A setting of the run would have no effect in a user's own loop.</exception>
    public static void Require(TorchTrainer loop, TrainerMessage.Train task)
    {
        string? setting = task switch
        {
            { ClassWeights: not null } => "training.class-weights",

            // These only assume plain SGD, which the loop may well use.
            { GradientOnly: false, Strategy: "fednova" or "scaffold" } => OptimizerSettingOf(task with { Strategy = null }),
            _ => OptimizerSettingOf(task),
        };
        if (setting is not null)
        {
            throw new ShareableException($"the run sets {setting}, but {loop.GetType().Name} has its own loss and optimizer. "
                + "Remove the setting");
        }
    }

    // These strategies derive their corrections from the steps of plain SGD, or take the steps themselves.
    private static string? OptimizerSettingOf(TrainerMessage.Train task) => task switch
    {
        { GradientOnly: true } or { Strategy: "fednova" or "scaffold" } => $"strategy.name = {task.Strategy ?? "fedsgd"}",
        { Optimizer: not LocalOptimizer.Sgd } => "training.optimizer",
        { Momentum: not 0 } => "training.momentum",
        { WeightDecay: not 0 } => "training.weight-decay",
        _ => null,
    };
}
