using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>Tests the behaviour that is derived from a setting declaration, using a test-only section.</summary>
public sealed class SettingSectionTests
{
    private static readonly Shelf Usual = new(Books: 12, Colour: null, Note: "");

    private static readonly SettingSection<Shelf> Section = new SettingSection<Shelf>()
        .Set("books", Whole(1, 99), o => o.Books, (o, v) => o with { Books = v }, "How many fit.")
        .Set("colour", TextOrNull, o => o.Colour, (o, v) => o with { Colour = v }, "What it is painted.").CountsAlways()
        .Set("note", Text, o => o.Note, (o, v) => o with { Note = v }, "For people.").CountsNever();

    [Theory]
    [InlineData("", """{"colour":null}""")]
    [InlineData("books = 12, note = mine", """{"colour":null}""")]
    [InlineData("books = 13, colour = red", """{"books":13,"colour":"red"}""")]
    public void Setting_is_in_the_identity_where_it_differs_from_its_default(string text, string identity) =>
        Assert.Equal(identity, Section.Write(Section.Read(Texts.Section(text), Usual), Usual, isIdentity: true).ToJsonString());

    [Fact]
    public void Effective_configuration_has_every_setting() =>
        Assert.Equal("""{"books":12,"colour":null,"note":""}""", Section.Write(Usual, Usual, isIdentity: false).ToJsonString());

    [Fact]
    public void Reference_has_the_default_below_its_sentence() => Assert.Equal(
        """
        # A shelf.

        # How many fit.
        books = 12
        # What it is painted.
        colour = null
        # For people.
        note = ""

        """,
        new SettingFile("shelf.conf", "A shelf.", Section.Describe(Usual)).Text);

    private sealed record Shelf(int Books, string? Colour, string Note);
}
