namespace FedActors.Cli.Joining;

/// <summary>The question that <c>join</c> asks a new site about its joining and its later absences.</summary>
internal static class ConsentQuestion
{
    /// <summary>Explains the decision, and returns the steward's answer, or null if there is none.</summary>
    /// <param name="stated">The answer that a flag has given; null to ask.</param>
    /// <param name="answers">The steward's terminal; null if nobody can be asked.</param>
    public static bool? Ask(bool? stated, string kit, TextReader? answers, TextWriter output)
    {
        output.WriteLine("Masked results with and without this site can be subtracted, which reveals the site's totals. That "
            + "happens if it joins sites that already have results, and if a later run does without it. Consent to that does not "
            + "grant own-sums.");
        bool? answer = stated ?? Read(answers, output);
        string command = CommandText.Of("site", "consent", "--kit", kit);
        output.WriteLine(answer == true
            ? $"The site consents. To withdraw that: {command} --withdraw"
            : "No consent is given, so such runs leave this site out until it has taken part, and wait for it after that. "
                + $"To consent later: {command}");
        return answer;
    }

    /// <summary>Returns null if nobody can be asked.</summary>
    public static bool? Read(TextReader? answers, TextWriter output)
    {
        if (answers is null)
        {
            return null;
        }

        output.Write("Type yes to consent; the default is no: ");
        return answers.ReadLine() is { } answer ? RunControlCommands.IsYes(answer) : null;
    }
}
