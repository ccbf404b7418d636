using FedActors.Analyses.Features;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class FreeTextTests
{
    private const string English = "the pump is a little loud since we moved it|leak smoke|quiet clean";
    private const string Chinese = "这 台 机 器 今 天 的 声 音 有 点|漏水 冒烟|安静 干净";

    [Theory]
    [InlineData(English, " ")]
    [InlineData(Chinese, "")]
    public void Words_predict_the_class_also_without_spaces(string words, string space)
    {
        var trial = new ContestTrial("", AtSites(seed => Reports(seed, words, space))) { Permissions = SitePermissions.FreeText };

        ContestTrial.Trained trained = trial.Run();

        Assert.Equal(
            1, trained.Predict(Reports(9, words, space)).Average(row => row.Class == row.Truth ? 1 : 0), tolerance: 0.02);
        Assert.Equal(["note"], trained.Model.Plan.Inputs.Select(column => column.Name));
        Assert.Contains("they cannot read text", trained.Result.Method);
    }

    [Fact]
    public void Text_needs_the_permission() => Assert.Contains(
        "add free-text to node.policy.permissions",
        Assert.Throws<AnalysisFailedException>(new ContestTrial("", AtSites(seed => Reports(seed, English, " "))).Run).Message);

    [Fact]
    public void Rare_words_are_no_features()
    {
        string[] tables = AtSites(
            seed => $"{Reports(seed, English, " ")}\nAda Nine Oak,ada n oak,1 Elm Road,a@b.example,X1,the pump of mrs quill is loud,no");

        WordList words = new ContestTrial("", tables) { Permissions = SitePermissions.FreeText }.Run().Model.Plan.Words.Single();

        Assert.Empty(words.Weigh("quill"));
        Assert.Single(words.Weigh("PUMP"));
    }

    [Fact]
    public void A_person_s_code_in_their_notes_is_no_feature()
    {
        var letters = new Random(1);
        string[] codes = [.. Enumerable.Range(0, 15).Select(_ => letters.GetString("BCDFGHJK", 5))];
        string[] vocabulary = English.Split(' ', '|');
        string[] tables = AtSites(seed => Draw(seed, 200, "x,note,y", random =>
        {
            string code = codes[random.Next(codes.Length)], note = string.Join(' ', random.GetItems(vocabulary, 9));
            return $"{code},{note} ({code}),{(note.Contains("leak") ? "yes" : "no")}";
        }));

        WordList words = new ContestTrial("", tables) { Permissions = SitePermissions.FreeText }.Run().Model.Plan.Words.Single();

        Assert.Empty(codes.SelectMany(words.Weigh));
        Assert.Single(words.Weigh("leak"));
    }

    [Theory]
    [InlineData("loud pump", 0.4)]
    [InlineData("故障", 1)]
    public void A_pair_counts_less_than_a_word_unless_its_script_has_no_spaces(string text, double share)
    {
        var counts = new long[HashedWords.Buckets];
        Array.ForEach(HashedWords.Hash(text), bucket => counts[bucket] = 10);

        var terms = WordList.Choose("note", counts, rows: 100, rowsMin: 5, bucketsMax: 100).Weigh(text);

        Assert.Equal(3, terms.Count);
        Assert.Equal(share, terms.Min(term => term.Value) / terms.Max(term => term.Value), 1e-6);
    }

    [Theory]
    [InlineData("Call 555 0123, NOW!", "call|#3|#4|now|!")]
    [InlineData("Ｗｉ-Fi 坏了 x2", "wi|fi|坏|了|x2")]
    [InlineData("Cafe\u0301 €5", "café|€|5")]
    public void Texts_are_split_into_words_without_long_numbers(string text, string words) =>
        Assert.Equal(words, string.Join('|', HashedWords.Split(text)));

    /// <summary>Beside the note, each row has a name, an address, an email address and an identifier.</summary>
    private static string Reports(int seed, string words, string space)
    {
        string[][] lists = [.. words.Split('|').Select(list => list.Split(' '))];
        return Draw(seed, 200, "reported by,who,place,sender,ticket,note,y", random =>
        {
            string Name() => $"{(char)('A' + random.Next(26))}{new string(random.GetItems("aeiklmnor".AsSpan(), 5))}";
            bool isUrgent = random.Next(2) == 0;
            string[] note = [.. random.GetItems(lists[0], 10), lists[isUrgent ? 1 : 2][random.Next(2)]];
            random.Shuffle(note);
            string person = $"{Name()} van {Name()} {Name()},{$"{Name()} {Name()} {Name()}".ToLowerInvariant()},"
                + $"{random.Next(99)} {Name()} {Name()} Road,{Name()}@mail.example";
            return $"{person},T{random.Next()},{string.Join(space, note)},{(isUrgent ? "yes" : "no")}";
        });
    }
}
