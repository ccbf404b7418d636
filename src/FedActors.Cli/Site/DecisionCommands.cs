namespace FedActors.Cli.Site;

/// <summary>
/// <c>fedactors site approve</c>, <c>reject</c> and <c>withdraw</c>. These commands never prompt for input, so they can be used
/// in scripts.
/// </summary>
internal static class DecisionCommands
{
    private const int PrefixDigitsMin = 4;

    public static readonly Option<string?> Reason = Options.Text(
        "--reason", "TEXT", "The reason for the decision. It is recorded in the site's log and does not leave the site.");

    public static readonly Option<string?> By =
        Options.Text("--by", "NAME", "The name of the person who makes the decision. Default: the current user.");

    public static string PersonOf(ParseResult parsed) => (parsed.GetValue(By) ?? Environment.UserName).Trim() is [_, ..] person
        ? person : throw new UsageException("the log must record who made the decision; specify a name with --by NAME.");

    public static bool IsPrefix(string text, string? digest) =>
        text.Length >= PrefixDigitsMin && digest?.StartsWith(text, StringComparison.OrdinalIgnoreCase) == true;

    public static Command BuildApprove() =>
        Build("approve", Verdict.Approved,
            "Let this site take part in a run or a project on the requested terms, and admit the code that the run "
            + "brings. Wider terms and changed code must be approved again.");

    public static Command BuildReject() =>
        Build("reject", Verdict.Rejected, "Reject a run at this site. The other sites can continue without this one. To "
            + "reverse the decision, run fedactors site approve.");

    public static Command BuildWithdraw() =>
        Build("withdraw", Verdict.Withdrawn,
            "Withdraw an approval, so that the site stops answering the run's requests. Values already disclosed cannot be "
            + "recalled.");

    /// <summary>Finds the request identified by a run's name or a digest prefix.</summary>
    /// <exception cref="UsageException">No request matches, or several do. The message lists the choices.</exception>
    public static RequestStatus Choose(IReadOnlyList<RequestStatus> all, string? name, Verdict verdict)
    {
        if (name is null)
        {
            throw Refusal("specify a run name or a request digest.", all);
        }

        RequestStatus[] ofRun = [.. all.Where(request => request.Run == name)];
        RequestStatus[] meant =
        [
            .. all.Where(request =>
                (request.Run == name && (verdict == Verdict.Withdrawn ? request.IsApproved : request.IsCurrent))
                || IsPrefix(name, request.Digest)),
            .. all.Where(request => IsPrefix(name, request.Request?.Code?.Digest))
                .GroupBy(request => request.Request!.Code!.Digest)
                .SelectMany(same => ForCode([.. same], verdict)),
        ];
        return meant switch
        {
            [{ } one] when ofRun.Length > 0 && one.Run != name =>
                throw Refusal($"'{name}' is both a run name and a digest prefix; give more of the digest.", [.. ofRun, one]),
            [{ } one] => one.Allows(verdict) ? one
                : throw Refusal("only an approved request can be withdrawn; use fedactors site reject for any other "
                    + "request.", meant),
            [_, ..] => throw Refusal($"'{name}' matches {meant.Length} requests; specify one by its digest.", meant),
            _ when ofRun.Length == 0 => throw Refusal(
                $"no run is named '{name}', and no digest starts with it ({PrefixDigitsMin} or more digits are needed).", all),
            _ when verdict == Verdict.Withdrawn => throw Refusal($"run '{name}' has no approved request to withdraw.", ofRun),
            _ when verdict == Verdict.Approved && ofRun[^1].IsLastRefusal(ofRun) => ofRun[^1],
            _ => throw Refusal($"run '{name}' has no current request; specify an earlier one by its digest.", ofRun),
        };
    }

    /// <summary>One decision covers all runs with the same code, except for runs that each need their own approval.</summary>
    private static RequestStatus[] ForCode(RequestStatus[] same, Verdict verdict) =>
        verdict == Verdict.Withdrawn ? [same.LastOrDefault(request => request.IsApproved, same[^1])]
        : Array.FindAll(same, request => request is { IsPending: true, Request.Code.RunNeedsApproval: true }) is [_, ..] manual
            ? manual : [same.LastOrDefault(request => request.IsPending, same[^1])];

    private static DocumentedCommand Build(string verb, Verdict verdict, string description)
    {
        var name = new Argument<string?>("RUN-OR-DIGEST")
        {
            Description =
                "A run or project name, or a prefix of a request's or code's digest as shown by fedactors site pending.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new DocumentedCommand(verb, description,
            $"fedactors site {verb} heart-study --kit kits/anna",
            $"fedactors site {verb} 3f9a1c07be52 --kit kits/anna --by Weber --reason vote-17")
        {
            name, ChangeCommands.Without, Reason, By,
        }.AtSite((site, parsed) =>
        {
            if (parsed.GetValue(ChangeCommands.Without) is { } removed)
            {
                ChangeCommands.DecideRemoval(site, parsed, parsed.GetValue(name) is null ? removed
                    : throw new UsageException("--without decides for all later runs, so name no run beside it."), verdict);
                return;
            }

            string person = PersonOf(parsed);
            RequestStatus chosen = Choose(site.Requests(), parsed.GetValue(name), verdict);
            RequestStatus decided = site.Decide(chosen, verdict, person, parsed.GetValue(Reason),
                namesCode: IsPrefix(parsed.GetValue(name)!, chosen.Request?.Code?.Digest));
            JsonAnswer.Print(parsed, () => RequestText.Json(decided, site), RequestText.Lines(decided));
            ErrorLine.Warn(site.NoEffectOf(decided) is { } noEffect ? [noEffect] : []);
            if (decided is { Request.Code: { } code, Decision.Code: null })
            {
                ErrorLine.Warn([$"other runs can use this code. To stop them, reject {RequestStatus.Shorten(code.Digest)}."]);
            }
        });
    }

    public static UsageException Refusal(string problem, IReadOnlyList<RequestStatus> choices) => new(SafeText.Line(problem)
        + (choices.Count == 0
            ? " This site has not received any requests. A node records them only with node.policy.approval = manual, "
                + "or if a run brings code."
            : string.Concat(choices.Select(choice => $"\n  {RequestText.Title(choice)}"))));
}
