using System.Text;
using FedActors.Core;
using FedActors.Data.Texts;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Texts;

public sealed class TextExamplesTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void An_example_is_some_characters_and_the_next_one()
    {
        TextExamples data = TextExamples.Read(_directory.Write("a.txt", "ab\r\nba"), new TextOptions { Length = 2, Step = 1 });

        int a = data.Alphabet['a'], b = data.Alphabet['b'], end = data.Alphabet['\n'];
        Assert.Equal([a, b, b, end, end, b], data.Examples.Features.ToArray().Select(value => (int)value));
        Assert.Equal([end, b, a], data.Examples.Labels.ToArray());
        Assert.Equal((97, 97), (data.Examples.ClassCount, data.Alphabet.Names.Count));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("windows-1252")]
    public void Texts_say_the_same_in_any_stated_encoding(string encoding)
    {
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        string file = _directory.Write("a.txt", Encoding.GetEncoding(encoding).GetBytes("für Elise\nund für alle"));

        TextExamples data = TextExamples.Read(file, new TextOptions { Length = 3, Characters = "äöü", Encoding = encoding });

        Assert.Equal(99, data.Alphabet['ü']);
        Assert.Equal(99, data.Examples.Features[1]);
        Assert.Single(data.Notes);
    }

    [Fact]
    public void Speakers_own_what_stands_behind_their_names()
    {
        string file = _directory.Write("play.txt", "A play.\n\nFirst Citizen:\nBefore we go, hear me.\n\nALL.\nSpeak, speak!\n\nFirst Citizen:\nYou are resolved.\nAnna: yes, we are\n");

        TextExamples data = TextExamples.Read(file, new TextOptions { Length = 4, Step = 1, By = TextOwner.Speaker });

        Assert.Equal(["ALL", "Anna", "First Citizen"], data.Keys.Distinct());
        Assert.Equal("Speak, speak!\n\n".Length - 4, data.Keys.Count(key => key == "ALL"));
    }

    [Fact]
    public void Each_file_of_a_folder_is_somebodys()
    {
        _directory.Write("a.txt", "once upon a time");
        _directory.Write("b.txt", "there was a king");

        Assert.Equal(["a.txt", "b.txt"], TextExamples.Read(_directory.Path, new TextOptions { Length = 5 }).Keys.Distinct());
        Assert.Contains("too few", Assert.Throws<MalformedInputException>(() => TextExamples.Read(_directory.Path, new TextOptions())).Message);
        Assert.Contains("the file or folder does not exist", Assert.Throws<MalformedInputException>(() => TextExamples.Read(_directory.File("c.txt"), new TextOptions())).Message);
    }
}
