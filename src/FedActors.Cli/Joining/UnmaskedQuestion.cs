namespace FedActors.Cli.Joining;

/// <summary>Asks a new site whether it takes part in runs that exclude masks.</summary>
internal static class UnmaskedQuestion
{
    /// <summary>Explains the decision, and returns whether the steward consents.</summary>
    /// <param name="file">The site's node.conf.</param>
    /// <param name="answers">The steward's terminal; null if nobody can be asked.</param>
    public static bool Ask(string file, TextReader? answers, TextWriter output)
    {
        output.WriteLine("Training masks this site's updates. Some settings exclude masks, such as a robust rule, and the seed "
            + "node then sees the updates, which can reveal rows.");
        bool consents = ConsentQuestion.Read(answers, output) == true;
        output.WriteLine(consents
            ? $"The site takes part in runs without masks. To withdraw that, delete the line with unmasked-updates in {file}."
            : $"The site declines runs without masks. To consent later, add to {file}: "
                + "node.policy.permissions += unmasked-updates");
        return consents;
    }
}
