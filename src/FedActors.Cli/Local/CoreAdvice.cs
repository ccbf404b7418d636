namespace FedActors.Cli.Local;

/// <summary>
/// Tells the user if the trainer processes of a local federation fit this machine's cores badly. It changes no setting, because
/// a model's last digits depend on the threads of its trainers.
/// </summary>
internal static class CoreAdvice
{
    /// <param name="threads">The value of <c>trainer.threads</c> at each site.</param>
    /// <returns>Null if another number of threads would not be clearly faster.</returns>
    public static string? Describe(IReadOnlyList<int> threads, int cores, LocalFederation federation)
    {
        int total = threads.Sum(), share = Math.Max(1, cores / Math.Max(1, threads.Count));
        string setting = $"set trainer.threads = {share} in each {federation.NodeFileOf("SITE")}";
        if (total > cores && total > threads.Count)
        {
            return $"warning: the sites' trainers have {total} threads for this machine's {Figures.Count(cores, "core")}, so "
                + $"they slow each other down. To avoid that, {setting}.";
        }

        if (share > 1 && total == threads.Count && total > 0)
        {
            return $"note: the sites' trainers use {total} of this machine's {cores} cores. To train faster, {setting}. The "
                + "model's last digits then depend on that number.";
        }

        return null;
    }
}
