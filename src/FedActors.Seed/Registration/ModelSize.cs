namespace FedActors.Seed.Registration;

/// <summary>
/// Rejects a run whose model is too large for this seed node. The check is made when the run is added, so that the run does not
/// fail in its first round.
/// </summary>
internal static class ModelSize
{
    /// <exception cref="MalformedInputException">The model is too large.</exception>
    public static void Require(FederationOptions options)
    {
        try
        {
            Require(options.Run, SeedTask.Create(options));
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new MalformedInputException($"run {options.Name}", error.Message);
        }
        catch (OutOfMemoryException)
        {
            throw new MalformedInputException($"run {options.Name}",
                "its model does not fit into the seed node's memory. Give the seed node more memory, or choose a smaller model.");
        }
    }

    /// <exception cref="MalformedInputException">The model is too large.</exception>
    public static void Require(RunOptions run, SeedTask task)
    {
        run.ForModel(task.Shape.Dimension);

        // Estimate the memory per parameter: the model, the sum of updates (up to 96 bits in an adaptive ring, 32 in a fixed one,
        // otherwise 64), and two copies of each of the strategy's state vectors while a round closes.
        long sum = run.AdaptsRing ? 3 : run.Encryption is null ? 2 : 1;
        long each = sizeof(float) * (1 + sum + (2 * task.Strategy.ServerVectors.Count));
        long needed = each * task.Shape.Dimension, available = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (needed > available)
        {
            throw new MalformedInputException(
                $"run {run.RunId}",
                $"a seed node needs {needed >> 20} MiB for a model of {task.Shape.Dimension} values, but this process may use "
                + $"{available >> 20} MiB, which is enough for at most {available / each} values. Give the seed node more "
                + "memory, or train fewer tensors.");
        }
    }
}
