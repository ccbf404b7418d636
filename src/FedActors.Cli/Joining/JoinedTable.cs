namespace FedActors.Cli.Joining;

/// <summary>What <c>join</c> finds in a new site's table. Nothing of it leaves the site.</summary>
/// <param name="Settings">The lines that the kit's node.conf gains.</param>
/// <param name="Lines">What the steward is told once the kit exists.</param>
internal sealed record JoinedTable(string Settings, IReadOnlyList<string> Lines)
{
    public static JoinedTable None { get; } = new("", []);

    /// <summary>The long and short lists of which values may stay at the site.</summary>
    public IReadOnlyList<WithheldList> Lists { get; private init; } = [];

    public string? Label { get; private init; }

    /// <summary>Asks the steward about the lists, and writes the allowances into the kit's file.</summary>
    public void AskForAllowances(string file, AllowanceQuestion question)
    {
        if (question.Ask(Lists, Label) is [_, ..] allowed)
        {
            new SiteAllowance(file, [], dataSet: null, Label).Allow(allowed);
        }
    }

    /// <param name="node">The site's settings, whose paths are relative to the kit.</param>
    /// <param name="stated">The same as they were written.</param>
    /// <exception cref="MalformedInputException">Several columns could be the person.</exception>
    /// <exception cref="UsageException">An allowed column does not exist.</exception>
    public static JoinedTable Inspect(NodeOptions node, ConfigSection stated, string kit)
    {
        DataOptions data = node.Federation.Data.GuardLists(PublicColumn.FindNone);
        if (data.Source != DataSource.Csv || Open(data, kit) is not { } table)
        {
            return None;
        }

        string[] columns = [.. table.Layout.Names, .. data.Request.Derive?.Keys ?? []];
        IgnoredColumns.RequireNone(IgnoredColumns.ListUnknown(table.Options, columns));
        if (SchemaFit.ListUnknownAllowed(table.Options, columns).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"{unknown}.");
        }

        string? person = SubjectDraft.IsStated(stated) || table.Options.Group is not null ? null : ChoosePerson(table);
        WithheldList[] lists = [.. WithheldList.Find(table, node.Rules.CellMin, data.Label).Where(list => list.Column != person)];
        WithheldList[] brief = node.Rules.OwnValues == OwnValueRule.Disclose ? []
            : [.. WithheldList.FindShort(table, node.Rules.CellMin, data.Label).Where(list => list.Column != person)];
        string[] lines =
        [
            .. DescribeLists(lists, data.Label, kit), .. OwnValueText.DescribeAll(table, node.Rules, data.Label, person),
            .. brief is [] ? (string[])[] : [Advise(kit)],
        ];
        var found = new JoinedTable("", lines) { Lists = [.. lists, .. brief], Label = data.Label };
        var own = new SiteLists(table, node.Rules);
        IEnumerable<string> settings = table.Options.SharedValues.Count == 0 ? new SharedValues([own]).WriteSetting(own) : [];
        if (person is null)
        {
            return found with { Settings = HoconText.Lines(settings) };
        }

        string notice = $"{SubjectDraft.Explain(person)} If that is wrong, delete data.csv.group in the kit's node.conf.";
        return found with
        {
            Settings = HoconText.Lines(settings.Prepend(SubjectDraft.Write(person))), Lines = [SafeText.Line(notice), .. lines],
        };
    }

    private static string Advise(string kit) =>
        $"To allow a column that identifies nobody: {CommandText.Of("site", "allow", "COLUMN", "--kit", kit)}. To withhold one "
        + "from every run, list it in data.csv.ignored in the kit's node.conf.";

    private static IEnumerable<string> DescribeLists(WithheldList[] lists, string? label, string kit)
    {
        IEnumerable<string> lines = WithheldListText.Describe(
            lists, label, column => [$"to allow it: {CommandText.Of("site", "allow", column, "--kit", kit)}"]);
        if (lists is [] || label is not null)
        {
            return lines;
        }

        string command = CommandText.Of("site", "allow", "--kit", kit, "--set", "data.label=COLUMN");
        return lines.Append($"To see how well each predicts a label: {command}");
    }

    private static string? ChoosePerson(Table table)
    {
        string[] subjects = RowSubjects.Choose(RowSubjects.List(table));
        if (subjects.Length > 1)
        {
            var questions = new InitQuestions();
            questions.AskForPerson(subjects);
            questions.RequireNone(command: "join");
        }

        return subjects.FirstOrDefault();
    }

    /// <summary>A site can join before its export is sound, so a fault is only reported.</summary>
    private static Table? Open(DataOptions data, string kit)
    {
        try
        {
            // The kit does not exist yet, so no path may lead through it.
            return Table.Open(Path.GetFullPath(data.Csv.File, Path.GetFullPath(kit)), data.Csv.Table);
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
        {
            ErrorLine.Warn([$"the table cannot be read yet, so its columns are not checked: {error.Message}"]);
            return null;
        }
    }
}
