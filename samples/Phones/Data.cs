#:property RestorePackagesWithLockFile=false
// Writes made-up text messages that the customers of three phone companies have sorted into four folders.
// new-messages.csv has four messages without a folder.
using System.Text.RegularExpressions;

const int Messages = 1500;
const double MisfiledShare = 0.04, TypoShare = 0.05;
var random = new Random(1);
string[] folders = ["personal", "delivery", "offer", "scam"];

// A message takes one choice from each pair of braces, and # becomes a number. Scams borrow the words of the other folders.
string[][] patterns =
[
    [
        "{are you free|shall we meet|can you come} for {dinner|lunch|coffee|the game} {tonight|tomorrow|on friday|this weekend}",
        "{sorry|oh no|just so you know} {the train|my bus|the meeting} is {late|cancelled} so "
            + "{start without me|I will call you later}",
        "{can you|could you|did you} {pick up|pay for|order} {my parcel|the tickets|some milk|the shoes} "
            + "{today|on your way home}",
        "{thanks for|I loved|mum liked} the {photos|gift|party|new phone} {see you soon|call me tonight|talk tomorrow}",
    ],
    [
        "your {parcel|order|package} # {will arrive|is on its way and comes|is due} {today|tomorrow|on friday|before noon}",
        "{we missed you|nobody was home} so your {parcel|package} is {at the depot|with a neighbour|in locker #}",
        "{the driver|our courier} {has left|will bring|could not deliver} your {order|parcel|new phone} {today|this morning}",
    ],
    [
        "{save|get} # {points|euros} on {shoes|coffee|tickets|a new phone} {this weekend|today only|with your card}",
        "{free delivery|half price|a free gift} {on your next order|for members|in our shop} until {friday|tomorrow|midnight}",
        "{our sale|the new menu|late shopping} starts {tonight|tomorrow|on friday} {reply stop to opt out|see you in store}",
    ],
    [
        "your {parcel|account|card|order} is {blocked|on hold|suspended} {pay the fee|confirm your password|verify your details} "
            + "{now|today}",
        "you have won {a new phone|a free gift|# euros|tickets} {click the link|send your card number|pay for delivery} to claim",
        "{mum|dad|it is me} {this is my new number|I lost my phone} {can you|could you} {send|transfer} {money|# euros} "
            + "{now|today}",
    ],
];
string[] openings = ["", "", "", "Hi,", "Hello,", "Good morning,", "Reminder:"],
endings = ["", "", "", "thanks", "thank you", "!"];

// The companies see the folders in different shares, and west has few scams to learn from.
Write("north", [40, 20, 20, 20]);
Write("south", [25, 15, 35, 25]);
Write("west", [55, 30, 13, 2]);
File.WriteAllLines("new-messages.csv",
[
    "message",
    "Shall we get coffee after the game tomorrow?",
    "The courier will bring your package before noon",
    "Members get half price on shoes until Sunday",
    "Your parcel is on hold. Click the link and pay the fee",
]);

void Write(string company, int[] percentages)
{
    int[] lots = [.. percentages.SelectMany((percentage, folder) => Enumerable.Repeat(folder, percentage))];
    using var file = new StreamWriter($"{company}.csv");
    file.WriteLine("message,folder");
    for (int row = 0; row < Messages; row++)
    {
        int folder = Pick(lots);
        string filedUnder = random.NextDouble() < MisfiledShare ? Pick(folders) : folders[folder];
        file.WriteLine($"\"{Message(Pick(patterns[folder]))}\",{filedUnder}");
    }
}

string Message(string pattern)
{
    string text = Regex.Replace(pattern, "{(.*?)}", choices => Pick(choices.Groups[1].Value.Split('|')));
    string[] words = text.Replace("#", $"{random.Next(10, 500)}").Split(' ');
    return $"{Pick(openings)} {string.Join(' ', words.Select(Type))} {Pick(endings)}".Trim();
}

string Type(string word) => word.Length > 3 && random.NextDouble() < TypoShare ? word.Remove(random.Next(word.Length), 1) : word;

T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
