namespace FedActors.Sites.Admission;

/// <summary>Compares a site's script or assembly with the code that a run names.</summary>
internal static class CodeReview
{
    /// <summary>Reads the site's code as it is now. Returns null if it matches, or if either side has no code.</summary>
    public static RunRefusal? Refusal(RunDescription? run, ModelOptions own)
    {
        if (run?.Method.Code is not { } named || !own.IsKnownToSites)
        {
            return null;
        }

        try
        {
            return LocalCode.Of(own) is { } code ? Refusal(run, code) : new(
                DeclineCause.Code, $"it has no copy of the run's {Shown(named)}",
                $"the run names {Shown(named)}, but {own.CodeFile ?? "the file"} does not exist. Set model.script or "
                + "model.assembly to this site's copy");
        }
        catch (MalformedInputException error)
        {
            return RunRefusal.Fault(error.Message.TrimEnd('.'));
        }
    }

    /// <param name="own">The code with which a trainer has been started; null if the site has none.</param>
    public static RunRefusal? Refusal(RunDescription? run, LocalCode? own) =>
        run?.Method.Code is not { } named || own is null || named.Matches(own.Code) ? null : new(
            DeclineCause.Code,
            $"its code differs from the run's {Shown(named)}. Give the site that file and its local modules, or set model.code = "
            + "any to let each site train with its own",
            $"the run names {Shown(named)}, but this site's {own}. Replace these files with the run's; the node need not restart");

    private static string Shown(RunCode code) => SafeText.Line(ShownText.Shorten($"{code}", 120));
}
