namespace FedActors.Cli.Commands;

/// <summary>The commands that print a cluster's members and rounds as tables.</summary>
internal static class ClusterTables
{
    private const int RoundsDefault = 20;

    public static Command BuildMembers() => new DocumentedCommand("members", "List every site that has joined, with its "
        + "current state and, for operators, its machine and speed.", "fedactors members --kit kits/olga",
        "fedactors members --run quick --kit kits/olga") { Options.Run }.Asks((connection, parsed) =>
    {
        string? run = parsed.GetValue(Options.Run);
        IReadOnlyList<MemberRow> members = connection.Ask(client => client.MembersOfAsync(run));
        if (parsed.WantsJson)
        {
            Print("members", members, AdminJson.Default.IReadOnlyListMemberRow);
            return;
        }

        var table = new FittedTable(("number", 0), ("site", 0), ("state", 0), ("cluster", 1), ("works on", 2), ("other runs", 1),
            ("asked", 3), ("counted", 2), ("examples", 2), ("refused", 2), ("incarnation", 3), ("since", 1), ("first seen", 5), ("software", 4));
        foreach (MemberRow member in members)
        {
            table.Add(
                $"{member.Client}", member.Centres is { } centres ? $"{member.Name} (region of {centres})" : member.Name,
                MemberStates.Describe(member.State),
                member.Cluster ?? (member.State is MemberStates.Away or MemberStates.Outdated ? "-" : "non-member"), member.Task ?? "-",
                OtherRuns(member, run),
                Number(member.Asked), Number(member.Counted), Number(member.Examples), $"{member.Refused ?? 0}", $"{member.Incarnation}", Moment(member.Since), Moment(member.FirstSeen), member.Software ?? "-");
        }

        table.WriteOr("no site has connected yet");
        PrintNodes(members);
        SeedStatus status = connection.Status();
        IEnumerable<string> refused = members.Where(member => member.RefusedFor is not null).Select(member =>
            $"last refusal of {member.Name}: {member.RefusedFor}");
        foreach (string words in ((string?[])[.. refused, ClusterText.Newcomers(status, members.Select(member => member.Name)), ClusterText.Seeds(status)]).OfType<string>())
        {
            Console.Out.WriteLine(Screen.Printable(words));
        }
    });

    public static Command BuildRounds()
    {
        Option<int?> from = Options.Count("--from", $"The first round to show. Default: show the last {RoundsDefault} "
            + "rounds."), count = Options.Count("--count",
            $"The number of rounds to show, at most 1000. Default: {RoundsDefault}.");
        return new DocumentedCommand("rounds", "List the committed rounds of a run.", "fedactors rounds --kit kits/olga", "fedactors rounds --kit kits/olga --from 1 --count 100 --json") { Options.Run, from, count }.Asks((connection, parsed) =>
        {
            string name = connection.Attach(parsed).Name;
            int wanted = Math.Min(1000, parsed.GetValue(count) ?? RoundsDefault);
            int first = parsed.GetValue(from) ?? Math.Max(1, Committed(connection, name) - wanted + 1);
            IReadOnlyList<Network.Admin.RoundRow> rounds = connection.Ask(client => client.RoundsAsync(name, first, wanted));
            if (parsed.WantsJson)
            {
                Print("rounds", rounds, AdminJson.Default.IReadOnlyListRoundRow);
                return;
            }

            var named = new NamedColumns(rounds.Select(row => row.NamedMetrics));
            bool hasBits = rounds.Any(row => row.UploadBits is not null);
            (string, int)[] encoding = hasBits ? [("attempt", 4), ("bits up/down", 3)] : [];
            var table = new FittedTable(
            [
                ("round", 0), ("accuracy", 0), ("loss", 1), .. named.Heads, ("asked", 5), ("counted", 1), ("stragglers", 2),
                ("silent", 3), ("dropouts", 3), ("epsilon", 8), ("seconds", 4), ("epoch", 6), ("model", 7), .. encoding,
            ]);
            foreach (Network.Admin.RoundRow row in rounds)
            {
                string[] bits = hasBits ? [$"{row.Attempt}", $"{row.UploadBits:0.#}/{row.DownloadBits}"] : [];
                string counted = new UpdateCount(row.Accepted - row.Carried, row.Carried, row.Asked).Cell;
                table.Add(
                [
                    $"{row.Round}", Figures.Percent(row.EvaluatedAccuracy), Figures.Loss(row.EvaluatedLoss ?? row.TrainLoss),
                    .. named.Cells(row.NamedMetrics), $"{row.Asked}",
                    row.Centres is { } centres ? $"{counted} ({centres} sites)" : counted, $"{row.Stragglers}",
                    FittedTable.CountIfAny(row.Silent), $"{row.Dropouts}", Figures.Epsilon(row.Epsilon),
                    $"{(row.ClosedAt - row.StartedAt).TotalSeconds:0.000}",
                    $"{row.Epoch}", row.Model[..Math.Min(12, row.Model.Length)], .. bits,
                ]);
            }

            table.WriteOr($"run {name} has no committed round numbered {first} or higher");
        });
    }

    internal static int Committed(ClusterConnection connection, string run) =>
        connection.Ask(client => client.RunsAsync(new RunFilter { Prefix = run, HasSubRuns = true }))
            .FirstOrDefault(row => row.RunId == run)?.Committed
        ?? throw new UsageException($"there is no run '{run}'; use `fedactors runs` to list the runs.");

    internal static void Print<TRows>(string name, TRows rows, System.Text.Json.Serialization.Metadata.JsonTypeInfo<TRows> type) => Console.Out.WriteLine($"{{\"{name}\":{JsonSerializer.Serialize(rows, type)}}}");

    /// <summary>Prints nothing for other people than operators.</summary>
    private static void PrintNodes(IReadOnlyList<MemberRow> members)
    {
        MemberRow[] known = [.. members.Where(member => member.Node?.Release is not null)];
        var table = new FittedTable(NodeTable.Columns);
        Array.ForEach(known, member => table.Add(NodeTable.ListCells(member.Name, member.Node!)));
        if (known is not [])
        {
            table.Write(Screen.For(wantsJson: false).Out);
        }

        foreach (string note in NodeTable.ListNotes(members))
        {
            Console.Out.WriteLine(Screen.Printable(note));
        }
    }

    /// <summary>
    /// Lists a site's concurrent runs, excluding the displayed run. If there are more than two, returns only the number of
    /// runs.
    /// </summary>
    private static string OtherRuns(MemberRow member, string? shown) => member.ConcurrentRuns?.Where(run => run.RunId != shown).ToArray() switch
    {
        null or [] => "-",
        { Length: <= 2 } few => string.Join(", ", few.Select(run => $"{run.RunId} ({run.State.Split(':')[0]})")),
        var many => $"{many.Length} ({many.Count(run => run.State == MemberStates.Working)} working)",
    };

    private static string Number(long? number) => number is { } known ? $"{known}" : "-";

    internal static string Moment(DateTimeOffset? moment) => moment is { } at ? $"{at.ToLocalTime():yyyy-MM-dd HH:mm:ss}" : "-";
}
