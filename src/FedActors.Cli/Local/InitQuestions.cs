namespace FedActors.Cli.Local;

/// <summary>Collects what <c>init</c> cannot know about the sites' columns, so that one refusal asks all of it.</summary>
internal sealed class InitQuestions
{
    private const string IfRight = "if the data are right";

    private readonly List<Question> _open = [];

    public bool Exist => _open is not [];

    public IEnumerable<string> Columns => _open.SelectMany(question => question.Columns);

    /// <summary>Asks about the columns that have a cell with two readings.</summary>
    /// <param name="doubtful">Each file with its profile of the column.</param>
    public void AskAboutCells(IEnumerable<(string File, ColumnProfile Column)> doubtful)
    {
        // One setting answers for a format in all columns.
        static string? FindKey(ColumnProfile column) =>
            column.DoubtCause is DoubtCause.DateOrder or DoubtCause.DecimalMark ? null : Wording.Key(column.Name);
        foreach (var same in doubtful.GroupBy(each => (FindKey(each.Column), each.Column.DoubtCause)))
        {
            (string file, ColumnProfile column) = same.First();
            string[] names = [.. same.Select(each => each.Column.Name).DistinctBy(Wording.Key)];
            string[] others =
                [.. names.Skip(1).Select(name => $"column \"{name}\""), .. same.Select(each => each.File).Except([file])];
            string also = others is [] ? "" : $" The same holds for {string.Join(", ", others)}.";

            // An answer that covered only some files would lead to the same question again.
            bool areListed = same.All(each => each.Column.StrayWords is not []);
            string[] words = areListed ? [.. same.SelectMany(each => each.Column.StrayWords).Distinct()] : [];
            string text = $"{file}: column \"{column.Name}\": {column.Doubt}{also}";
            _open.Add(new(names, text, [.. ListAnswers(column, words), LeaveOut(names)]));
        }
    }

    /// <summary>Asks about a column that the sites write differently, unless one of its cells is in question.</summary>
    /// <param name="hasUnit">Whether a site's words are numbers with a unit.</param>
    public void AskAboutSites(ColumnConflict conflict, bool hasUnit)
    {
        string name = conflict.Column;
        if (!DataRequest.Names(Columns, name))
        {
            Answer[] asNumber = hasUnit ? [new("if it holds numbers", [$"data.table.{HoconText.Quoted(name)}.kind=number"])] : [];
            _open.Add(new([name], conflict.Message, [.. asNumber, AsCategory(name), LeaveOut([name])]));
        }
    }

    /// <summary>Asks whom the rows are about.</summary>
    /// <param name="candidates">The columns that identify people.</param>
    public void AskForPerson(string[] candidates) => _open.Add(new([],
        $"{Quote.List(candidates)} each identify people. A person's rows must stay together in the test split and in thresholds.",
        [
            .. candidates.Select(name => new Answer($"if the rows are about each \"{name}\"", [SubjectDraft.Write(name)])),
            new("if each row stands alone", [SubjectDraft.None]),
        ]));

    /// <summary>Asks about a list that predicts the label, but whose values only one site has.</summary>
    public void AskAboutList(WithheldList list) => _open.Add(new([list.Column],
        $"column \"{list.Column}\" explains {100 * list.Share:0} % of the label, but only one site has each of its values, such "
        + $"as {WithheldListText.ListExamples(list.Withheld)}. A model's file would list them.",
        [new("if they identify nobody", [WithheldListText.WriteAllowance(list.Column)]), LeaveOut([list.Column])]));

    /// <summary>Asks what the comparison of the sites has found, if that is why they could not agree.</summary>
    /// <exception cref="MalformedInputException">The error has questions.</exception>
    public static void RequireNoneIn(Exception error) => RequireNoneIn((error as AgreementException)?.Questions ?? []);

    /// <exception cref="MalformedInputException">There is a question among the findings.</exception>
    public static void RequireNoneIn(IEnumerable<Finding> findings)
    {
        var questions = new InitQuestions();
        questions.AskAbout([.. findings], isRequired: _ => false);
        questions.RequireNone();
    }

    /// <summary>Asks the questions among the findings. Columns that differ alike at the same sites share one.</summary>
    /// <param name="isRequired">Whether a column cannot be left out.</param>
    public void AskAbout(Finding[] findings, Func<string, bool> isRequired)
    {
        foreach (var alike in findings.OfType<Finding.OtherUnits>().GroupBy(each => (string.Join(',', each.Sites), each.IsLarger)))
        {
            bool canLeaveOut = alike.All(each => !each.IsLabel && !isRequired(each.Column));
            AskAboutUnits([.. alike], canLeaveOut);
        }

        _open.AddRange(findings.OfType<Finding.Question>().Where(each => each is not Finding.OtherUnits)
            .Select(each => new Question([], each.Explain(), [new(IfRight, [each.WriteAnswer()])])));
    }

    public void AddAll(InitQuestions more) => _open.AddRange(more._open);

    /// <param name="other">What the other checks have found; null for nothing.</param>
    /// <exception cref="MalformedInputException">There is a question.</exception>
    public void RequireNone(string? other = null, string command = "init")
    {
        if (_open is [])
        {
            return;
        }

        Question[] all = other is null ? [.. _open] : [.. _open, new([], other, [])];
        IEnumerable<string> lines = all.SelectMany((question, number) => question.Answers
            .Select(answer => $"     {SafeText.Line(answer.Condition)}: {answer.Options}")
            .Prepend($"  {number + 1}. {SafeText.Line(question.Text)}"));
        throw new UnansweredException(this, $"{command} has {Figures.Count(all.Length, "question")}. Add "
            + $"{(all.Length == 1 ? "an answer" : "one answer to each")} to the command, or correct the files.\n"
            + string.Join('\n', lines));
    }

    private void AskAboutUnits(Finding.OtherUnits[] alike, bool canLeaveOut)
    {
        Finding.OtherUnits first = alike[0];
        string[] columns = Array.ConvertAll(alike, each => each.Column);
        string also = alike is [_] ? "" : $" The same holds for {Quote.List(columns[1..])}.";
        IEnumerable<string> conversions =
            from site in first.Sites
            from column in columns
            let expression = $"`{column}` {(first.IsLarger ? '/' : '*')} FACTOR"
            select InitSiteSettings.Format(site, $"data.derive.{HoconText.Quoted(column)}={HoconText.Quoted(expression)}");
        Answer[] answers =
        [
            new("to convert the values, state the factor in", string.Join(' ', conversions)),
            new(IfRight, [.. alike.Select(each => each.WriteAnswer())]),
        ];
        _open.Add(new(columns, first.Explain() + also, canLeaveOut ? [.. answers, LeaveOut(columns)] : answers));
    }

    private static IEnumerable<Answer> ListAnswers(ColumnProfile column, string[] words)
    {
        string name = column.Name, quoted = HoconText.Quoted(name);
        Answer[] asMissing = words is []
            ? []
            : [new("if those values are missing", [.. words.Select(word => $"data.csv.missing+={HoconText.Quoted(word)}")])];
        return column.DoubtCause switch
        {
            DoubtCause.DateOrder =>
            [
                new("if the day is first", ["data.csv.dates=day-first"]),
                new("if the month is first", ["data.csv.dates=month-first"]),
            ],
            DoubtCause.DecimalMark =>
            [
                new("if decimals follow a point", ["data.csv.decimal=\".\""]),
                new("if decimals follow a comma", ["data.csv.decimal=\",\""]),
            ],
            DoubtCause.OtherCells => [.. asMissing, AsCategory(name)],
            DoubtCause.MissingCode => [.. asMissing, new("if they are real", [$"data.csv.confirmed-values+={quoted}"])],
            DoubtCause.NoneOrZero =>
            [
                new("if it means 0", [.. words.Select(word => $"data.csv.spellings.{quoted}.{HoconText.Quoted(word)}=0")]),
                .. asMissing,
            ],
            _ => [],
        };
    }

    private static Answer AsCategory(string column) =>
        new("if it holds categories", [WithheldListText.WriteAllowance(column)]);

    private static Answer LeaveOut(string[] columns) => new(columns.Length == 1 ? "to leave it out" : "to leave them out",
        [.. columns.Select(column => $"data.ignored+={HoconText.Quoted(column)}")]);

    public sealed class UnansweredException(InitQuestions questions, string problem)
        : MalformedInputException("the sites' tables", problem)
    {
        public InitQuestions Questions => questions;
    }

    private sealed record Question(string[] Columns, string Text, Answer[] Answers);

    private sealed record Answer(string Condition, string Options)
    {
        /// <param name="settings">Values of <c>--set</c>. They append to lists, so that several answers can be combined.</param>
        public Answer(string condition, string[] settings)
            : this(condition, CommandText.FormatSettings(settings))
        {
        }
    }
}
