#:property RestorePackagesWithLockFile=false
// Writes messages.csv: the text typed on 300 phones, with one row for each word and the two words before it. Each phone prefers
// some subjects. typed.csv has rows without the next word, for prediction.
string[][] subjects =
[
    ["see you at the office", "the meeting is at nine", "please send me the report", "the report is on the table", "can we move the meeting to noon"],
    ["dinner is ready at seven", "can you buy milk and bread", "the bread is in the kitchen", "we need milk and eggs", "see you at dinner"],
    ["the train is late again", "i am on the train", "see you at the station", "the bus is at nine", "i am late again"],
    ["happy birthday to you", "can we meet at the park", "the game is at seven", "see you at the game", "we won the game again"],
];
var random = new Random(1);
using var file = new StreamWriter("messages.csv");
file.WriteLine("phone,before,word,next");
for (int phone = 0; phone < 300; phone++)
{
    int favourite = random.Next(subjects.Length), sentences = (int)(5 * Math.Exp(random.NextDouble() * 2));
    for (int i = 0; i < sentences; i++)
    {
        string[] subject = subjects[random.NextDouble() < 0.7 ? favourite : random.Next(subjects.Length)];
        string[] words = ["(start)", "(start)", .. subject[random.Next(subject.Length)].Split(' '), "(end)"];
        for (int at = 2; at < words.Length; at++)
        {
            file.WriteLine($"phone-{phone},{words[at - 2]},{words[at - 1]},{words[at]}");
        }
    }
}

File.WriteAllText("typed.csv", "before,word\nsee,you\n(start),happy\ntrain,is\nmilk,and\n");
